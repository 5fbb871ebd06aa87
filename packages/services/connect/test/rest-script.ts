/**
 * One script of REST calls, which runs against the JVM's worker and against ours. It returns the responses without what
 * differs from run to run.
 */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestBroker } from '@skarab/testing';
import type { ConnectClient } from '../../../../tests/harness/connect/connect-client.ts';
import { until } from '../../../../tests/harness/eventually.ts';

const SOURCE = 'org.apache.kafka.connect.file.FileStreamSourceConnector';
const TRANSFORMS = 'org.apache.kafka.connect.transforms';
/**
 * Documentation is our own words. The others name the process, the build, or the plugins that happen to be installed.
 */
const VARYING = ['documentation', 'worker_id', 'kafka_cluster_id', 'commit', 'trace'];

interface Setting {
  readonly definition: Record<string, unknown> | null;
  readonly value: { name: string; value: unknown; recommended_values: unknown[]; errors: string[]; visible: boolean };
}

/** Writes a setting as one line, without the versions and the lists of classes. */
function lineOf({ definition, value }: Setting): string {
  const isVersion = value.name.endsWith('plugin.version');
  const { documentation: _, name: __, ...fields } = definition ?? {};
  if (isVersion) fields['default_value'] = 'VERSION';
  const recommended = isVersion || fields['type'] === 'CLASS' ? [] : value.recommended_values;
  return JSON.stringify([
    isVersion ? 'VERSION' : value.value,
    value.errors,
    recommended,
    value.visible,
    ...Object.values(fields),
  ]);
}

export async function runScript(rest: ConnectClient, broker: TestBroker): Promise<Record<string, unknown>> {
  const directory = await mkdtemp(join(tmpdir(), 'connect-rest-'));
  const script = new Script(rest, directory);
  try {
    await script.withoutConnectors();
    await script.validations();
    await script.life();
    await script.offsets();
    await script.failure(broker);
    return script.responses;
  } finally {
    await rm(directory, { recursive: true });
  }
}

class Script {
  readonly responses: Record<string, unknown> = {};
  readonly #rest: ConnectClient;
  readonly #directory: string;
  readonly #source: Record<string, string>;
  readonly #sink: Record<string, string>;

  constructor(rest: ConnectClient, directory: string) {
    this.#rest = rest;
    this.#directory = directory;
    this.#source = { 'connector.class': SOURCE, file: join(directory, 'in'), topic: 'lines' };
    this.#sink = { 'connector.class': 'FileStreamSink', file: join(directory, 'out'), topics: 'lines' };
  }

  async withoutConnectors(): Promise<void> {
    for (const path of [
      '/',
      '/health',
      '/connectors',
      '/connectors?expand=status',
      '/nothing',
      '/admin/loggers/nothing',
    ])
      await this.#call('GET', path);

    for (const part of [
      '',
      '/config',
      '/status',
      '/tasks',
      '/tasks/0/status',
      '/tasks/x/status',
      '/topics',
      '/offsets',
    ])
      await this.#call('GET', `/connectors/none${part}`);

    for (const part of ['pause', 'resume', 'stop', 'topics/reset']) await this.#call('PUT', `/connectors/none/${part}`);
    for (const part of ['restart', 'restart?includeTasks=true', 'tasks/0/restart'])
      await this.#call('POST', `/connectors/none/${part}`);
    for (const part of ['', '/offsets']) await this.#call('DELETE', `/connectors/none${part}`);
    await this.#call('PATCH', '/connectors/none/config', {});

    await this.#call('DELETE', '/connectors');
    await this.#call('POST', '/connectors/none/tasks', []);
    await this.#call('PUT', '/connectors/none/fence');
    await this.#call('GET', '/connector-plugins/FileStreamSource/config');
    await this.#call('GET', '/connector-plugins/Nothing/config');
    await this.#call('PUT', '/admin/loggers/com.example', { level: 'LOUD' });
    await this.#call('PUT', '/admin/loggers/com.example', {});
    await this.#call('PUT', '/admin/loggers/com.example', { level: 'TRACE' });
    await this.#call('PUT', '/admin/loggers/com.example?scope=cluster', { level: 'TRACE' });
  }

  async validations(): Promise<void> {
    const source = { ...this.#source, name: 'a' };
    const sink = { ...this.#sink, name: 'a' };
    await this.#validate('a source', source, true);
    await this.#validate('a sink', sink, true);

    const route = {
      'transforms.r.type': `${TRANSFORMS}.RegexRouter`,
      'transforms.r.regex': '.*',
      'transforms.r.replacement': 'x',
    };
    const predicate = {
      'predicates.p.type': `${TRANSFORMS}.predicates.RecordIsTombstone`,
      'transforms.r.predicate': 'p',
    };
    await this.#validate('stages', { ...source, transforms: 'r', predicates: 'p', ...route, ...predicate }, true);
    await this.#validate('missing settings', { 'connector.class': SOURCE });

    await this.#validate('bad values', {
      ...source,
      'tasks.max': '0',
      'errors.tolerance': 'some',
      'errors.log.enable': 'x',
      'batch.size': 'x',
    });

    await this.#validate('exactly once', {
      ...source,
      'exactly.once.support': 'required',
      'transaction.boundary': 'connector',
    });

    await this.#validate('no type', { ...source, transforms: 'r' });
    await this.#validate('no topics', { ...sink, topics: '' });
    await this.#validate('topics twice', { ...sink, 'topics.regex': 'a.*' });
    await this.#validate('dead letters are read', { ...sink, 'errors.deadletterqueue.topic.name': 'lines' });
    await this.#validate('the group of workers', { ...sink, 'consumer.override.group.id': 'connect' });
    await this.#call('PUT', '/connector-plugins/FileStreamSource/config/validate', sink);
    await this.#call('POST', '/connectors', { name: 'a', config: { ...source, name: 'b' } });
    await this.#call('POST', '/connectors', { name: ' ', config: this.#source });
    await this.#call('POST', '/connectors', { name: 'a', config: { ...this.#source, 'tasks.max': 0 } });
    await this.#call('PUT', '/connectors/a/config', { ...this.#source, other: null });
  }

  async life(): Promise<void> {
    const rest = this.#rest;
    await writeFile(this.#source['file']!, 'one\ntwo\n');
    await this.#call('POST', '/connectors', { name: 'in', config: { ...this.#source, 'tasks.max': 1 } });
    await rest.reaches('in', 'RUNNING');
    await this.#call('POST', '/connectors', { name: 'in', config: this.#source });
    await this.#call('POST', '/connectors', { name: 'out', config: this.#sink, initial_state: 'paused' });
    await rest.reaches('out', 'PAUSED', 0);
    await this.#call('GET', '/connectors/out/status');
    await this.#call('PUT', '/connectors/out/resume');
    await rest.reaches('out', 'RUNNING');

    for (const name of ['in', 'out']) {
      await this.#until(`/connectors/${name}/offsets`, (body) => body.offsets?.length > 0);
      for (const part of [
        '',
        '/config',
        '/status',
        '/tasks',
        '/tasks/0/status',
        '/tasks/1/status',
        '/topics',
        '/offsets',
      ])
        await this.#call('GET', `/connectors/${name}${part}`);
    }

    this.responses['the output'] = await readFile(this.#sink['file']!, 'utf8');
    await this.#call('GET', '/connectors?expand=status&expand=info');
    await this.#call('PUT', '/connectors/in/topics/reset');
    await this.#until('/connectors/in/topics', (body) => body.in.topics.length === 0);

    for (const part of [
      'restart',
      'tasks/0/restart',
      'tasks/1/restart',
      'restart?includeTasks=true&onlyFailed=true',
      'restart?includeTasks=true',
    ]) {
      await rest.reaches('in', 'RUNNING');
      await this.#call('POST', `/connectors/in/${part}`);
    }

    await this.#call('PATCH', '/connectors/in/config', { 'tasks.max': null, 'batch.size': '7' });
    await this.#until('/connectors/in/tasks', (body) => body[0]?.config['batch.size'] === '7');
    await this.#call('PUT', '/connectors/in/pause');
    await rest.reaches('in', 'PAUSED');
    await this.#call('GET', '/connectors/in/status');
    await this.#call('PUT', '/connectors/in/config', this.#source);
  }

  async offsets(): Promise<void> {
    const changes = {
      in: { partition: { filename: this.#source['file'] }, offset: { position: 4 } },
      out: { partition: { kafka_topic: 'lines', kafka_partition: 0 }, offset: { kafka_offset: 1 } },
    };

    for (const [name, change] of Object.entries(changes)) {
      const path = `/connectors/${name}/offsets`;
      await this.#call('DELETE', path);
      await this.#call('PUT', `/connectors/${name}/stop`);
      await this.#rest.reaches(name, 'STOPPED', 0);

      for (const part of ['', '/status', '/tasks']) await this.#call('GET', `/connectors/${name}${part}`);
      await this.#call('PATCH', path, { offsets: [] });
      await this.#call('PATCH', path, { offsets: [{ partition: { other: 1 }, offset: { other: 1 } }] });
      await this.#call('PATCH', path, { offsets: [change] });
      await this.#call('GET', path);
      await this.#call('DELETE', path);
      await this.#call('GET', path);
      await this.#call('DELETE', `/connectors/${name}`);
      await this.#until(`/connectors/${name}/status`, (body) => body.error_code === 404);
    }

    await this.#call('GET', '/connectors');
  }

  async failure(broker: TestBroker): Promise<void> {
    await broker.produce('bad', [{ key: null, value: 'not JSON', headers: { own: 'x' } }]);
    const deadLetters = {
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.topic.replication.factor': '1',
      'errors.deadletterqueue.context.headers.enable': 'true',
    };
    await this.#call('PUT', '/connectors/bad/config', { ...this.#sink, topics: 'bad', ...deadLetters });
    await this.#until('/connectors/bad/status', (body) => body.tasks?.[0]?.state === 'FAILED');
    await this.#call('GET', '/connectors/bad/status');
    const [letter] = await broker.waitForMessages('dead', 1);
    const headers = Object.entries(letter!.headers).map(([name, value]) =>
      /message|stacktrace/.test(name) ? name : `${name}=${value}`,
    );
    this.responses['the dead letter'] = [letter!.value, ...headers];
    await this.#call('POST', '/connectors/bad/restart?includeTasks=true&onlyFailed=true');
  }

  /** The JVM's worker refuses requests while a rebalance is expected. */
  async #request(method: string, path: string, body?: unknown) {
    for (;;) {
      const response = await this.#rest.request(method, path, body);
      if (response.status !== 409 || /already exists/.test(response.body.message)) return response;
      await sleep(50);
    }
  }

  async #call(method: string, path: string, body?: unknown): Promise<void> {
    this.#add(`${method} ${path}`, await this.#request(method, path, body));
  }

  async #validate(title: string, config: Record<string, string>, isWhole = false): Promise<void> {
    const { status, body } = await this.#request(
      'PUT',
      `/connector-plugins/${config['connector.class']}/config/validate`,
      config,
    );
    const shown = (body.configs as Setting[]).filter(({ value }) => isWhole || value.errors.length > 0);
    const configs = Object.fromEntries(shown.map((one) => [one.value.name, lineOf(one)]));
    this.#add(`validate ${title}`, { status, ...body, groups: isWhole ? body.groups.toSorted() : [], configs });
  }

  // biome-ignore lint/suspicious/noExplicitAny: responses have every shape.
  async #until(path: string, holds: (body: any) => boolean): Promise<void> {
    await until(async () => holds((await this.#request('GET', path)).body));
  }

  #add(title: string, response: object): void {
    const isVersion = (name: string, holder: object): boolean => name === 'version' && 'state' in holder;
    const text = JSON.stringify(response, function (name, value) {
      return VARYING.includes(name) || isVersion(name, this) ? typeof value : value;
    });
    this.responses[`${Object.keys(this.responses).length + 1}. ${title}`] = JSON.parse(
      text.replaceAll(this.#directory, 'DIRECTORY'),
    );
  }
}
