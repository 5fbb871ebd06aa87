/**
 * Fills the blocks of a document with published results. A block starts with `<!-- results: NAME -->`, where NAME is a
 * scenario, a series or `summary`, and ends with `<!-- end results -->`.
 */
import { formatValue, type MetricName, metrics } from '../report/metrics.ts';
import { scenarios } from '../scenarios/catalogue.ts';
import { IDLE_SERIES } from '../scenarios/small-requests.ts';
import { type Ratio, type Verdict, verdictOf } from '../stats/ratio.ts';
import { idleLevels, PARTITIONS_PLOT } from './partitions-plot.ts';
import { compare, type Published } from './published.ts';
import { summaryGroups } from './summary-rows.ts';

const BLOCK = /^(<!-- results: (\S+) -->\n)[\s\S]*?^(<!-- end results -->)/gm;
const HEADER = ['| | Skarab | JVM Kafka | Ratio (95 % interval) | |', '| --- | ---: | ---: | ---: | --- |'];
const WORDS: Readonly<Record<Verdict, string>> = { win: 'better', loss: '**worse**', undecided: 'undecided' };

/** `chartPath` leads from the document to the chart. A block keeps its text until it has published results. */
export function fillResults(document: string, all: readonly Published[], chartPath: string): string {
  return document.replaceAll(BLOCK, (block, start: string, name: string, end: string) => {
    const lines = renderBlock(name, all, chartPath);
    return lines.length === 0 ? block : `${start}\n${lines.join('\n')}\n\n${end}`;
  });
}

/**
 * Returns the names of the scenarios that have a block in the document.
 *
 * @throws Error if a block names no scenario.
 */
export function scenariosShownIn(document: string): Set<string> {
  const names = document.matchAll(BLOCK).flatMap(([, , block]) => {
    const shown = scenarios.filter(({ series, name }) => (series ?? name) === block);
    if (shown.length === 0 && block !== 'summary')
      throw new Error(`the block '${block}' names no scenario; see --list`);
    return shown.map(({ name }) => name);
  });
  return new Set(names);
}

function renderBlock(name: string, all: readonly Published[], chartPath: string): string[] {
  if (name === 'summary') return renderSummary(all, chartPath);
  if (name === IDLE_SERIES) return renderIdleSeries(all);
  const published = all.find((one) => one.name === name);
  if (published === undefined) return [];
  return [published.about, '', ...HEADER, ...renderRows(published), '', describeRun(published)];
}

function renderIdleSeries(all: readonly Published[]): string[] {
  const levels = idleLevels(all);
  if (levels.length === 0) return [];

  return [
    levels[0]!.published.about,
    '',
    `![CPU usage and p99 latency of the following table, by the number of idle partitions](${PARTITIONS_PLOT})`,
    '',
    ...HEADER,
    ...levels.flatMap(({ count, published }) => [
      line(`**${count.toLocaleString('en')} idle partitions**`, '', '', '', ''),
      ...renderRows(published),
    ]),
    '',
    ...levels.map(({ published }) => `- ${describeRun(published)}`),
  ];
}

function renderSummary(all: readonly Published[], chartPath: string): string[] {
  if (all.length === 0) return [];
  const distinct = (values: string[]): string => new Intl.ListFormat('en-GB').format(new Set(values.sort()));
  const hasCaveats = all.some(({ caveats }) => caveats.length > 0);

  return [
    `![The ratios of the following table, with their confidence intervals](${chartPath})`,
    '',
    ...HEADER,
    ...summaryGroups(all).flatMap(({ title, rows }) => [
      line(`**${title}**`, '', '', '', ''),
      ...rows.map(({ label, metric, skarab, jvm, ratio, verdict }) => {
        const values = [skarab, jvm].map((value) => withUnit(value!, metrics[metric].unit));
        return line(label, ...values, formatRatio(ratio), WORDS[verdict]);
      }),
    ]),
    '',
    `Measured on ${distinct(all.map(({ date }) => date))} against JVM Kafka ${distinct(all.map((one) => one.kafkaVersion))}. ` +
      'Ratios are Skarab / JVM Kafka; undecided results, whose interval contains 1, are only in the detailed tables.' +
      (hasCaveats ? ' † marks a scenario whose detailed results have a caveat.' : ''),
  ];
}

function renderRows(published: Published): string[] {
  return (Object.keys(published.metrics) as MetricName[]).flatMap((metric) => {
    const { skarab, jvm, ratio } = compare(published, metric);
    if (skarab === undefined && jvm === undefined) return [];
    const { label, better } = metrics[metric];
    const values = [skarab, jvm].map((value) => (value === undefined ? '' : formatNumber(value)));
    const isCompared = ratio !== undefined && better !== 'neither';
    return [line(label, ...values, ...(isCompared ? [formatRatio(ratio), WORDS[verdictOf(ratio, better)]] : ['', '']))];
  });
}

function describeRun({ name, rounds, date, commit, kafkaVersion, machine, caveats }: Published): string {
  return [
    `Scenario \`${name}\`, ${rounds} rounds on ${date}: commit ${commit}, JVM Kafka ${kafkaVersion}, ${machine}.`,
    ...caveats.map((caveat) => `**${caveat}**`),
  ].join(' ');
}

const line = (...cells: string[]): string => `| ${cells.join(' | ')} |`.replaceAll('  ', ' ');

/** Returns, for example, `5,608` or `283 k`. */
const formatNumber = (value: number): string =>
  formatValue(value)
    .replace(/^(\d)(\d{3})$/, '$1,$2')
    .replace(/[kM]$/, ' $&');

const withUnit = (value: number, unit: string): string => `${formatNumber(value)}${unit === '/s' ? '' : ' '}${unit}`;

const formatRatio = ({ value, interval }: Ratio): string =>
  `${formatValue(value)}× (${interval!.map(formatValue).join(' to ')})`;
