/**
 * Iceberg's REST catalog, and four readers: Iceberg's Java library, PyIceberg, DuckDB and ClickHouse.
 *
 * All return rows in one form. Integers and decimals are strings, dates count days, times count microseconds, bytes are
 * hexadecimal, and a map is a list of pairs.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { plugins } from '@skarab/connect-iceberg';
import type { SinkConnector } from '@skarab/connector';
import { until } from '../../../harness/eventually.ts';
import { freePort } from '../../../harness/ports.ts';
import { requireThirdParty, scratchDirectory } from '../../harness.ts';
import { ProgramProcess } from '../../program-process.ts';

export type PlainRow = Record<string, unknown>;
export type Filter = readonly [column: string, operator: '=' | '<=' | '>=', literal: string | number];

export const sink = plugins[0] as SinkConnector;
export const READERS = ['Java', 'PyIceberg', 'DuckDB', 'ClickHouse'];
export const CREATING = {
  'connector.class': sink.className,
  'iceberg.tables.auto-create-enabled': 'true',
  'iceberg.tables.evolve-schema-enabled': 'true',
};

/** Returns a function that sends a request, and resolves with its result. */
function serve(t: TestContext, program: string, args: string[]) {
  const child = new ProgramProcess(t, program, args, { ...process.env, TZ: 'UTC' });
  const responses = new Map<number, { result: unknown; error?: string }>();
  let [sent, received] = [0, 0];
  child.onLine((line) => line.startsWith('{') && responses.set(received++, JSON.parse(line)));

  return async <Result>(request: object): Promise<Result> => {
    const id = sent++;
    child.send(JSON.stringify(request));
    await until(() => responses.has(id) || (child.hasEnded && assert.fail(child.output)));
    const { result, error } = responses.get(id)!;
    responses.delete(id);
    if (error !== undefined) throw new Error(`${JSON.stringify(request)}: ${error}`);
    return result as Result;
  };
}

/** Returns undefined if the test is skipped. A table is a name in the catalog, or the path of a directory. */
export async function startJudges(t: TestContext) {
  const software = (await requireThirdParty(t, 'iceberg'))?.iceberg;
  if (software === undefined) return undefined;
  const [directory, port] = [await scratchDirectory(t), await freePort()];
  const flags = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', software.classPath];
  const java = serve(t, 'java', [...flags, join(import.meta.dirname, 'IcebergJudge.java'), String(port), directory]);
  const python = serve(t, 'env', ['-C', directory, software.python, join(import.meta.dirname, 'iceberg_judge.py')]);
  await java({ action: 'ping' });

  /** Returns the rows in the order of their column `id`. */
  const read = async (reader: string, table: string, filter?: Filter): Promise<PlainRow[]> => {
    const rows = await (reader === 'Java'
      ? java<PlainRow[]>({ action: 'read', table, filter })
      : python<PlainRow[]>({ reader, filter, metadata: await java({ action: 'locate', table }) }));
    return rows.sort((a, b) => Number(a['id']) - Number(b['id']));
  };

  /** Compares the columns that the expected rows have. */
  const assertRows = async (table: string, expected: readonly PlainRow[], filter?: Filter, readers = READERS) => {
    const names = Object.keys(expected[0] ?? {});
    for (const reader of readers) {
      const rows = (await read(reader, table, filter)).map((row) =>
        Object.fromEntries(names.map((name) => [name, row[name]])),
      );
      assert.deepEqual([`${reader} ${filter ?? ''}`, ...rows], [`${reader} ${filter ?? ''}`, ...expected]);
    }
  };

  return {
    directory,
    uri: `http://127.0.0.1:${port}`,
    pluginPath: software.pluginPath,
    java,
    python,
    read,
    assertRows,
  };
}
