/**
 * Random DML and DDL, publication changes, recreated and grown topics, lock waits and kills, through Avro into the
 * sink.
 *
 * The table `steady` meets only what a pipeline must survive, and its copy must end up equal. The table `rough` also
 * meets what can lose changes. Its copy must be equal, or a status must name the table.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { SchemaRegistryServer } from '@skarab/schema-registry';
import { startBroker } from '@skarab/testing';
import { until } from '../../../harness/eventually.ts';
import { type Postgres, startPostgres } from '../../../harness/postgres/postgres.ts';
import { seeds } from '../../../harness/seeds.ts';
import { isFullRun } from '../../../harness/time-limits.ts';
import { sourceConfig, startWorker } from './pipeline.ts';
import { propertiesOf } from './sink-runs.ts';

const STEPS = 120;
const TABLES = ['steady', 'rough'] as const;

const pick = <Item>(random: Random, items: readonly Item[]): Item => items[random.int(items.length)]!;

const create = (table: string): string =>
  `create table ${table} (id int primary key, n int, day date, large text, prices numeric[], flags boolean[]);
  alter table ${table} alter large set storage external, alter prices set storage external, alter flags set storage external;
  insert into ${table} (id, n, day) select i, i, '2026-03-04' from generate_series(1, 20) i`;

/** Generates the statements for one table, and knows the columns that it has added. */
class TableModel {
  readonly #random: Random;
  readonly #name: string;
  /** The added integer columns that may be null. */
  #added: string[] = [];
  #columns = 0;

  constructor(random: Random, name: string) {
    this.#random = random;
    this.#name = name;
  }

  write(): string {
    const [t, id] = [this.#name, this.#random.int(30) + 1];
    const column = pick(this.#random, ['n', ...this.#added]);
    return pick(this.#random, [
      `insert into ${t} (id, n) select generate_series(${id}, ${id + 3}), 0 on conflict do nothing`,
      `update ${t} set ${column} = ${this.#random.int(1000)} where id between ${id} and ${id + 4}`,
      `update ${t} set ${column} = null where id = ${id}`,
      `update ${t} set large = repeat('${id}', 2500), prices = array_fill(${id}.5, '{400}'), flags = array_fill(true, '{3000}') where id between ${id} and ${id + 5}`,
      `update ${t} set id = ${id + 1} where id = ${id} and not exists (select from ${t} where id = ${id + 1})`,
      `update ${t} set id = (select max(id) + 1 from ${t}) where id = ${id}`,
      `delete from ${t} where id = ${id}`,
    ]);
  }

  /** Returns a migration that rewrites no row behind the stream's back. */
  migrate(): string {
    const [t, c] = [this.#name, `c${++this.#columns}`];
    const add = (rest: string, isNullableInt = false): string => {
      if (isNullableInt) this.#added.push(c);
      return `alter table ${t} add ${c} ${rest}`;
    };
    // If records lose one column and gain another at once, the sink suspects a rename. So a row comes before and after.
    const insert = `insert into ${t} (id) select min(id) - 1 from ${t}`;
    const drop = (name = this.#added.pop()): string =>
      name === undefined ? 'select' : `${insert}; commit; alter table ${t} drop ${name}; ${insert}`;

    return pick(this.#random, [
      () => add('int', true),
      () => add('int default 5', true),
      () => add(`int; alter table ${t} alter ${c} set default 6`, true),
      () => add(`int default 7; alter table ${t} alter ${c} drop default`, true),
      () => add('boolean not null default true'),
      () => add('timestamptz not null default now()'),
      () => add(`int; update ${t} set ${c} = id; alter table ${t} alter ${c} set default 0, alter ${c} set not null`),
      () =>
        add(
          `int default 1; update ${t} set n = 1; commit; alter table ${t} alter ${c} set not null; update ${t} set n = 2`,
        ),
      () => drop(),
      () => `alter table ${t} replica identity ${pick(this.#random, ['full', 'default'])}`,
    ])();
  }

  /** Returns a statement after which the copy may no longer be kept equal. */
  endanger(): string {
    const [t, c] = [this.#name, `c${++this.#columns}`];
    const rename = (name = this.#added.pop()): string =>
      name === undefined ? 'select' : `alter table ${t} rename ${name} to ${c}`;
    const replace = (): string => {
      this.#added = [];
      return `drop table ${t}; ${create(t)}; alter publication shop add table ${t}`;
    };

    return pick(this.#random, [
      () => `alter publication shop drop table ${t}; ${this.write()}; alter publication shop add table ${t}`,
      () => `alter publication shop drop table ${t}; alter publication shop add table ${t} where (id > 10)`,
      () => `alter table ${t} add ${c} float8 default random()`,
      () => `alter table ${t} alter day type timestamp; update ${t} set day = '2026-03-04 13:14:15' where id < 9`,
      () => `alter table ${t} alter n type bigint; update ${t} set n = 5e9 where id < 9`,
      () => `truncate ${t}; insert into ${t} (id) values (1)`,
      () => `alter table ${t} alter n type bigint using n + 1; commit; alter table ${t} add ${c} int`,
      () => rename(),
      () => `alter table ${t} drop n; alter table ${t} add n int default 9`,
      replace,
    ])();
  }
}

/** Returns the rows of a table in the source and in the copy, with the source's columns. */
async function rowsOf(postgres: Postgres, table: string): Promise<[unknown[], unknown[]]> {
  const sql = `select to_jsonb(t) as row from ${table} t order by id`;
  const [source, copy] = [await postgres.query(sql), await postgres.query(sql, 'copy')];
  const names = Object.keys(source[0].row);
  const project = ({ row }: { row: Record<string, unknown> }): string =>
    names
      .map((name) => `${name}=${String(row[name]).replace(/(.{40}).+/, (all, start) => `${start}…${all.length}`)}`)
      .join(' ');
  return [source.map(project), copy.map(project)];
}

async function run(t: TestContext, seed: number): Promise<void> {
  const postgres = await startPostgres(t);
  const random = seededRandom(seed);
  const topics = TABLES.map((table) => `shop.public.${table}`);
  await using broker = await startBroker({ topics, config: { 'group.min.session.timeout.ms': 1000 } });
  await using registry = await SchemaRegistryServer.start({ kafka: await broker.client(), port: 0 });
  await using admin = (await broker.client()).admin();
  const properties = {
    'session.timeout.ms': '2000',
    'heartbeat.interval.ms': '200',
    'scheduled.rebalance.max.delay.ms': '0',
    'consumer.session.timeout.ms': '2000',
    'consumer.heartbeat.interval.ms': '200',
    'offset.flush.interval.ms': '1000',
    ...(seed % 2 === 0 && { 'exactly.once.source.support': 'enabled', 'consumer.isolation.level': 'read_committed' }),
  };
  let worker = postgres && (await startWorker(t, 'skarab', broker, properties));
  if (postgres === undefined || worker === undefined) return;

  const avro = Object.fromEntries(
    ['key', 'value'].flatMap((part) => [
      [`${part}.converter`, 'io.confluent.connect.avro.AvroConverter'],
      [`${part}.converter.schema.registry.url`, String(registry.url)],
      [`${part}.converter.ignore.default.for.nullables`, 'true'],
    ]),
  );
  await postgres.query(['create database copy', ...TABLES.map(create), `create publication shop for table ${TABLES}`]);
  await worker.rest.run(
    'shop',
    sourceConfig(postgres, 'shop', { ...avro, 'skipped.operations': 'none', 'slot.guard.interval.ms': '300' }),
  );
  await worker.rest.run('copy', {
    ...propertiesOf(postgres, { ...avro, 'truncate.enabled': 'true', 'collection.name.format': `\${source.table}` }),
    'connector.class': 'PostgresSink',
    'connection.url': `jdbc:postgresql://127.0.0.1:${postgres.port}/copy`,
    topics: topics.join(),
  });

  const isEqual = (table: string): Promise<boolean> =>
    rowsOf(postgres, table).then(
      ([source, copy]) => String(source) === String(copy),
      () => false,
    );
  const traces = async (): Promise<string> => {
    const statuses = await Promise.all(
      ['shop', 'copy'].map((name) => worker!.rest.call('GET', `/connectors/${name}/status`)),
    );
    return statuses
      .map(({ tasks: [task] }) => (task?.state === 'FAILED' || /is incomplete/.test(task?.trace) ? task.trace : ''))
      .join('\n');
  };
  for (const table of TABLES) await until(() => isEqual(table), 'the snapshot has been copied');

  const models = TABLES.map((name) => new TableModel(random, name));
  const locker = await postgres.connect('copy');
  const [kills, dangers] = [[0, 1].map(() => random.int(STEPS)), [0, 1].map(() => STEPS / 2 + random.int(STEPS / 2))];
  const history: string[] = [];
  const execute = async (sql: string): Promise<void> => {
    history.push(sql);
    await postgres.query(sql);
  };

  /** Waits for a table's copy. It writes a row first, because the sink sees a new column only with the next record. */
  const settle = async (table: string, mayFail: boolean): Promise<void> => {
    await execute(`insert into ${table} (id) values (${-1_000_000 * history.length})`);
    const hasEnded = async (): Promise<boolean> => (await isEqual(table)) || (await traces()).includes(table);
    const isSettled = await until(hasEnded).catch(() => false);
    if (isSettled && (mayFail || (await isEqual(table)))) return;
    const [source, copy] = await rowsOf(postgres, table);
    const only = (ours: unknown[], theirs: unknown[]): unknown[] =>
      ours.filter((row) => !theirs.includes(row)).slice(0, 5);
    const lines = [...history, await traces(), 'source:', ...only(source, copy), 'copy:', ...only(copy, source)];
    assert.fail(`The copy of ${table} differs after:\n${lines.join('\n')}`);
  };

  for (let step = 0; step < STEPS; step++) {
    const model = pick(random, models);
    await execute(random.int(5) === 0 ? model.migrate() : model.write());
    if (step % 40 === 10) await locker.query(`begin; lock ${pick(random, TABLES)} in share mode`);
    if (step % 40 === 25) await locker.query('rollback');
    // Let the pipeline catch up at times, so that it meets both a current and a newer catalog.
    if (step % 40 >= 25 && step % 4 === 0) await settle('steady', false);

    if (dangers.includes(step) && random.int(4) > 0) await execute(models[1]!.endanger());
    else if (dangers.includes(step) && random.int(2) > 0) {
      history.push('add partitions');
      await admin.createPartitions({ topic: topics[1]!, total: 2 + Number(step === Math.max(...dangers)) });
    } else if (dangers.includes(step)) {
      history.push('recreate the topic');
      await admin.deleteTopics(topics[1]!);
      await admin.ensureTopic({ name: topics[1]!, partitions: 1 });
    }

    if (!kills.includes(step)) continue;
    history.push('kill the worker');
    await worker.stop('SIGKILL');
    worker = (await startWorker(t, 'skarab', broker, properties))!;
  }

  await locker.end();
  await settle('steady', false);
  await settle('rough', true);
  t.diagnostic((await isEqual('rough')) ? 'both copies are equal' : (await traces()).trim().split('\n')[0]!);
  await worker.stop('SIGKILL');
}

for (const seed of seeds(isFullRun ? 10 : 2))
  test(`after random DML, DDL and faults, a copy is equal or a status says why not (seed ${seed})`, (t) =>
    run(t, seed));
