/**
 * Fills the blocks of a document with published results. A block starts with `<!-- results: NAME -->`, where NAME is a
 * scenario or `summary`, and ends with `<!-- end results -->`.
 */
import { formatValue, type MetricName, metrics } from '../report/metrics.ts';
import { type Ratio, type Verdict, verdictOf } from '../stats/ratio.ts';
import { compare, type Published } from './published.ts';
import { summaryGroups } from './summary-rows.ts';

const BLOCK = /^(<!-- results: (\S+) -->\n)[\s\S]*?^(<!-- end results -->)/gm;
const HEADER = ['| | Skarab | JVM Kafka | Ratio (95 % interval) | |', '| --- | ---: | ---: | ---: | --- |'];
const WORDS: Readonly<Record<Verdict, string>> = { win: 'better', loss: '**worse**', undecided: 'undecided' };

/** `chartPath` leads from the document to the chart. A block keeps its text until it has published results. */
export function fillResults(document: string, all: readonly Published[], chartPath: string): string {
  return document.replaceAll(BLOCK, (block, start: string, name: string, end: string) => {
    const shown = all.filter((one) => name === 'summary' || one.name === name);
    if (shown.length === 0) return block;
    const lines = name === 'summary' ? renderSummary(shown, chartPath) : renderScenario(shown[0]!);
    return `${start}\n${lines.join('\n')}\n\n${end}`;
  });
}

function renderSummary(all: readonly Published[], chartPath: string): string[] {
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

function renderScenario(published: Published): string[] {
  const { name, about, rounds, date, commit, kafkaVersion, machine, caveats } = published;
  const rows = (Object.keys(published.metrics) as MetricName[]).flatMap((metric) => {
    const { skarab, jvm, ratio } = compare(published, metric);
    if (skarab === undefined && jvm === undefined) return [];
    const { label, better } = metrics[metric];
    const values = [skarab, jvm].map((value) => (value === undefined ? '' : formatNumber(value)));
    const isCompared = ratio !== undefined && better !== 'neither';
    return [line(label, ...values, ...(isCompared ? [formatRatio(ratio), WORDS[verdictOf(ratio, better)]] : ['', '']))];
  });

  return [
    about,
    '',
    ...HEADER,
    ...rows,
    '',
    [
      `Scenario \`${name}\`, ${rounds} rounds on ${date}: commit ${commit}, JVM Kafka ${kafkaVersion}, ${machine}.`,
      ...caveats.map((caveat) => `**${caveat}**`),
    ].join(' '),
  ];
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
