/** Tests the floor with a small service, which also shows all that a new service needs. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, silentLogger, systemClock } from '@skarab/base';
import { ManualClock } from '@skarab/base/testing';
import { Kafka } from '@skarab/client';
import { readSettings, restricting, text as textSetting } from '@skarab/config/settings';
import { text } from '@skarab/http';
import { PropertyCatalogue, Service, type ServiceCode, type ServiceLogic, type ServiceOptions } from '@skarab/service';
import { type LoadableService, startService } from '@skarab/service/start';

interface GreeterOptions extends ServiceOptions {
  readonly greeting?: string;
  /** Replaces parts of the logic. */
  readonly logic?: Partial<ServiceLogic>;
}

const settings = { greeting: restricting(textSetting('greeting.text', 'hello')) };
const catalogue = new PropertyCatalogue({ variablePrefix: 'GREETER_', tables: [settings], isPassedOn: () => false });
const kafka = new Kafka({ bootstrapServers: 'localhost:1' });

class Greeter extends Service {
  static async start(options: GreeterOptions): Promise<Greeter> {
    return new Greeter(definition, options, ['greeting', 'logic'], ({ metrics, fail, address }) => {
      const greetings = metrics.counter('greetings_total', 'Greetings');
      const greet = () => {
        greetings.add();
        return text(200, options.greeting ?? '');
      };
      const breakDown = () => {
        fail(new Error('out of greetings'));
        return text(200, '');
      };
      const routes = [
        { method: 'GET', path: '/', handle: greet },
        { method: 'GET', path: '/host', handle: () => text(200, address().host) },
        { method: 'GET', path: '/break', handle: breakDown },
      ];
      return { api: { routes }, reasonNotReady: () => undefined, close: async () => {}, ...options.logic };
    }).open();
  }
}

const serviceCode: ServiceCode<GreeterOptions> = {
  catalogue,
  optionsOf: (properties, environment) => {
    return { ...catalogue.commonOptions(properties, environment), ...readSettings(settings, properties), kafka };
  },
  start: (options) => Greeter.start(options),
};

const definition: LoadableService = {
  name: 'greeter',
  title: 'greeter',
  traceName: 'greeter',
  defaultPort: 0,
  help: { summary: '', description: [], examples: [] },
  options: {},
  bootstrapProperty: 'bootstrap.servers',
  urlVariable: 'GREETER_URL',
  load: async () => ({ serviceCode }),
};

async function get({ url }: Service, path: string): Promise<string> {
  const response = await fetch(`${url}${path}`);
  return `${response.status} ${await response.text()}`;
}

test('variables override the file, and properties without effect cause a warning without their values', async () => {
  const warnings: unknown[] = [];
  const logger: Logger = { ...silentLogger, warn: (fields, message) => warnings.push([fields, message]) };
  await using service = await startService(definition, {
    file: new Map(Object.entries({ 'greeting.text': 'of file', 'other.password': 'hunter2' })),
    env: { GREETER_GREETING_TEXT: 'of variable', GREETER_URL: 'of another program' },
    clock: systemClock,
    logger,
  });
  assert.equal(await get(service, '/'), '200 of variable');
  assert.match(await get(service, '/metrics'), /^greetings_total 1$/m);
  assert.deepEqual(warnings, [[{ name: 'other.password' }, 'other.password has no effect']]);
});

test('does not start with a misspelled restricting setting, or with an unknown option', async () => {
  for (const name of ['GREETER_GRETING_TEXT', 'GREETER_AUTHENTICATION_METHODS']) {
    const launch = { env: { [name]: 'x' }, clock: systemClock, logger: silentLogger };
    await assert.rejects(startService(definition, launch), /would have no effect/, name);
  }
  await assert.rejects(
    Greeter.start({ kafka, security: {} } as GreeterOptions),
    /Unknown option security; the options/,
  );
});

test('a service that has failed stays alive, and is not ready', async () => {
  await using service = await Greeter.start({ kafka });
  assert.equal(await get(service, '/readyz'), '200 ready\n');
  await get(service, '/break');
  await assert.rejects(service.failed, /out of greetings/);
  assert.equal(await get(service, '/healthz'), '200 ok\n');
  assert.equal(await get(service, '/readyz'), '503 out of greetings\n');
});

test('a service is not ready once it stops', async () => {
  const [asked, checked] = [Promise.withResolvers<void>(), Promise.withResolvers<undefined>()];
  const reasonNotReady = (): Promise<undefined> => {
    asked.resolve();
    return checked.promise;
  };
  const service = await Greeter.start({ kafka, logic: { reasonNotReady } });
  const probe = get(service, '/readyz');
  await asked.promise;
  const closed = service.close();
  checked.resolve(undefined);
  assert.equal(await probe, '503 the greeter is stopping\n');
  await closed;
});

test('closes the logic once if it cannot open', async () => {
  let closes = 0;
  const logic = { open: () => Promise.reject(new Error('no topic')), close: async () => void closes++ };
  await assert.rejects(Greeter.start({ kafka, logic }), /no topic/);
  assert.equal(closes, 1);
});

test('a hanging request delays the stop for five seconds of the given clock', async () => {
  const clock = new ManualClock(0);
  const asked = Promise.withResolvers<void>();
  const reasonNotReady = () => new Promise<undefined>(() => asked.resolve());
  const service = await Greeter.start({ kafka, clock, logic: { reasonNotReady } });
  const probe = assert.rejects(get(service, '/readyz'));
  await asked.promise;
  let timers = 0;
  const after = clock.after.bind(clock);
  clock.after = (delayMs, callback) => {
    timers++;
    return after(delayMs, callback);
  };
  const closed = service.close();
  assert.equal(timers, 1);
  clock.advance(5000);
  await Promise.all([closed, probe]);
});

test('an empty advertised host counts as none, and brackets around an IPv6 address are dropped', async () => {
  for (const [advertisedHost, expected] of [
    ['', '127.0.0.1'],
    ['[::1]', '::1'],
  ]) {
    await using service = await Greeter.start({ kafka, advertisedHost });
    assert.equal(await get(service, '/host'), `200 ${expected}`);
  }
});

test('does not start without a Kafka cluster', async () => {
  const started = Greeter.start({} as GreeterOptions).then((service) => service.close());
  await assert.rejects(started, { code: 'CONFIG', message: /option kafka/ });
});
