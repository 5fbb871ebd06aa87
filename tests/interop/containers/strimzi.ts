/**
 * Runs the start and probe scripts in containers like the pods of Strimzi's operator. BusyBox's httpd stands in for the
 * API server.
 */
import assert from 'node:assert/strict';
import { chmodSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Podman } from '../../harness/containers/podman.ts';
import { eventually } from '../../harness/eventually.ts';
import { STORE_PASSWORD, StoreDirectory } from '../security/stores.ts';
import { HostClient, IMAGE, STARTED, sharedDirectory } from './harness.ts';
import {
  BROKER,
  brokerConfig,
  CLUSTER_ID,
  CONTROLLER,
  controllerConfig,
  hostOf,
  METADATA_VERSION,
  secrets,
} from './strimzi-files.ts';

class Pods {
  readonly #podman: Podman;
  readonly #directory: string;

  constructor(podman: Podman, directory: string) {
    this.#podman = podman;
    this.#directory = directory;
  }

  write(path: string, content: string): void {
    mkdirSync(dirname(join(this.#directory, path)), { recursive: true });
    writeFileSync(join(this.#directory, path), content);
  }

  async startApiServer(): Promise<void> {
    for (const [name, json] of Object.entries(secrets()))
      this.write(`api/api/v1/namespaces/kafka/secrets/${name}`, json);
    await this.#podman.run('network', 'create', 'pods');
    const options = `--detach --name api --network pods --volume ${this.#directory}/api:/api`.split(' ');
    await this.#podman.run('run', ...options, IMAGE, 'busybox', 'httpd', '-f', '-p', '8000', '-h', '/api');
    await eventually(() => this.#podman.run('exec', 'api', 'nc', '-z', 'localhost', '8000'));
  }

  /** Replaces the pod. Its volumes stay; as with Strimzi's `fsGroup`, the group root may write to them. */
  async start(pod: string, config: string, ...more: readonly string[]): Promise<void> {
    this.write(`${pod}/custom-config/server.config`, config);
    this.write(`${pod}/custom-config/cluster.id`, CLUSTER_ID);
    this.write(`${pod}/custom-config/metadata.version`, METADATA_VERSION);
    this.write(`${pod}/init/rack.id`, 'zone-b');
    const home = join(this.#directory, pod);
    for (const volume of ['data-0', 'data-1']) {
      mkdirSync(join(home, volume), { recursive: true });
      chmodSync(join(home, volume), 0o2775);
    }
    // podman does not respond to the lookup of a pod that is not there yet.
    const options = `--detach --replace --name ${pod} --hostname ${pod} --network pods --network-alias ${hostOf(pod)}
      --dns-option timeout:1 --dns-option attempts:1 --read-only --tmpfs /tmp:size=5m,mode=1777 --cap-drop ALL --group-add 0
      --env KUBERNETES_MASTER=http://api:8000 --env KAFKA_JMX_EXPORTER_ENABLED=false --env STRIMZI_KAFKA_GC_LOG_ENABLED=false
      --volume ${home}/custom-config:/opt/kafka/custom-config:ro --volume ${home}/init:/opt/kafka/init:ro
      --volume ${home}/data-0:/var/lib/kafka/data-0 --volume ${home}/data-1:/var/lib/kafka/data-1`;
    await this.#podman.run('run', ...options.split(/\s+/), ...more, IMAGE, '/opt/kafka/kafka_run.sh');
  }

  async passes(pod: string, probe: 'readiness' | 'liveness'): Promise<boolean> {
    return (await this.#podman.attempt('exec', pod, `/opt/kafka/kafka_${probe}.sh`)).code === 0;
  }

  async untilReady(pod: string): Promise<void> {
    await this.#podman.untilLogged(pod, STARTED);
    await eventually(async () => assert.ok(await this.passes(pod, 'readiness')));
  }

  /** Runs one of Kafka's tools in the broker's pod. */
  tool(name: string, args: string): Promise<string> {
    const server = ['--bootstrap-server', 'localhost:9092'];
    return this.#podman.run('exec', BROKER, `/opt/kafka/bin/kafka-${name}.sh`, ...server, ...args.split(' '));
  }
}

export async function runStrimziTests(t: TestContext, podman: Podman): Promise<void> {
  const directory = await sharedDirectory(t);
  const pods = new Pods(podman, directory);
  mkdirSync(join(directory, 'stores'));
  const stores = new StoreDirectory(join(directory, 'stores'));
  chmodSync((await stores.identity('broker')).pkcs12, 0o644);
  const tls = { 'security.protocol': 'SSL', 'ssl.ca.location': await stores.caPem() };
  const client = new HostClient(podman, 'localhost:9093', tls);
  await pods.startApiServer();

  await t.test("Strimzi's probes find a broker without a controller alive, but not ready", async () => {
    const options = `--publish 9093:9093 --volume ${directory}/stores:/mnt/stores --env CERTS_STORE_PASSWORD=${STORE_PASSWORD}`;
    await pods.start(BROKER, brokerConfig(), ...options.split(' '));
    await podman.untilLogged(BROKER, /starting Skarab/);
    assert.deepEqual([await pods.passes(BROKER, 'liveness'), await pods.passes(BROKER, 'readiness')], [true, false]);
    assert.equal(await pods.passes('api', 'liveness'), false);
  });

  await t.test("Strimzi's files give certificates, rack, volumes, metadata version and metrics", async () => {
    await pods.start(CONTROLLER, controllerConfig(0));
    await pods.untilReady(CONTROLLER);
    await pods.untilReady(BROKER);
    await pods.tool('topics', '--create --topic orders --partitions 2');
    await client.assertRoundTrip('orders');
    for (const volume of ['data-0', 'data-1'])
      assert.match(readdirSync(join(directory, BROKER, volume, 'kafka-log1')).join(), /orders-\d/);
    assert.match(await pods.tool('features', 'describe'), /metadata\.version.*FinalizedVersionLevel: 4\.1-IV1/);
    assert.match(await podman.run('logs', BROKER), /broker\.rack=zone-b/);
    const metrics = await podman.run('exec', 'api', 'wget', '-q', '-O', '-', `http://${hostOf(BROKER)}:9404/metrics`);
    assert.match(metrics, /^kafka_server_/m);
  });

  await t.test("Strimzi's only controller keeps its metadata log when another volume is chosen for it", async () => {
    assert.equal(await podman.stop(CONTROLLER), 0);
    await pods.start(CONTROLLER, controllerConfig(1));
    await pods.untilReady(CONTROLLER);
    assert.equal(existsSync(join(directory, CONTROLLER, 'data-0/kafka-log0/__cluster_metadata-0')), false);
    // Only a controller that still knows the topic can extend it. An attempt whose response was lost may have
    // succeeded, so each one asks for more partitions than the last.
    let partitions = 2;
    await eventually(() => pods.tool('topics', `--alter --topic orders --partitions ${++partitions}`));
    assert.equal(await client.first('orders'), 'hello');
  });
  await podman.run('rm', '--force', '--time', '0', '--volumes', 'api', BROKER, CONTROLLER);
}
