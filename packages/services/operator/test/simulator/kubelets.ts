/**
 * The scheduler and the kubelets of the simulator. They run each pod's node in the model of Kafka, from its ConfigMap,
 * Secret and PVC.
 */
import { X509Certificate } from 'node:crypto';
import { getOrInsert } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { certificatesIn } from '@skarab/security';
import { awaitsPlacement } from '../../src/core/cluster/pods.ts';
import { CONFIG_MAP, POD, type Pod, PVC, type Pvc, SECRET } from '../../src/core/kinds.ts';
import { isSame, type KubeObject } from '../../src/core/objects.ts';
import { secretText } from '../../src/core/secrets.ts';
import type { MemoryApi } from '../../src/testing/index.ts';
import type { KafkaModel, Process } from './kafka-model.ts';

interface PodSpec {
  readonly containers: readonly { readonly image: string }[];
  readonly volumes: readonly { readonly persistentVolumeClaim?: { readonly claimName: string } }[];
}

export const BROKEN_IMAGE = 'no/such:image';
export const idOf = ({ metadata }: KubeObject): number => Number(metadata.name.split('-').at(-1));
export const specOf = (pod: Pod): PodSpec => pod.spec as PodSpec;

const isProbe = ({ metadata }: Pod): boolean => metadata.name.endsWith('-probe');

export class Kubelets {
  /** The IDs of the nodes that have stopped, in groups of those that did so at the same time. */
  readonly rounds: number[][] = [];
  /** The nodes that end as soon as they start. */
  readonly crashing = new Set<number>();
  readonly #api: MemoryApi;
  readonly #kafka: KafkaModel;
  /** The directory ID of each formatted volume, by the name of its PersistentVolume, or the UID of its PVC or pod. */
  readonly #volumes = new Map<string, string>();
  /** What a probe finds on each formatted volume, by the name of its PersistentVolume or the UID of its PVC. */
  readonly files = new Map<string, string>();
  readonly #trusted = new Map<string, boolean>();

  constructor(api: MemoryApi, kafka: KafkaModel) {
    this.#api = api;
    this.#kafka = kafka;
  }

  advance(nowMs: number): void {
    for (const probe of this.#api.all(POD).filter(isProbe)) this.#probe(probe);
    const pods = () => this.#api.all(POD).filter((pod) => !isProbe(pod));
    const stopping = pods().filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
    if (stopping.length > 0) this.rounds.push(stopping.map(idOf));
    for (const pod of stopping) this.end(pod, false);
    for (const pod of pods()) this.#run(pod, nowMs);
    this.protectVolumes();
    this.#kafka.advance(nowMs);
    this.#checkTrust();
  }

  end(pod: Pod, isFault: boolean): void {
    const pvc = this.#pvcOf(pod);
    if (!isFault && (pvc === undefined || pvc.metadata.deletionTimestamp)) this.#kafka.erase(idOf(pod));
    this.#kafka.stop(idOf(pod), isFault);
    this.#api.remove(pod, true);
    this.protectVolumes();
  }

  protectVolumes(): void {
    for (const pvc of this.#api.all(PVC)) this.#protect(pvc);
  }

  #pvcOf(pod: Pod): Pvc | undefined {
    return this.#api.find(PVC, pod.metadata.namespace, specOf(pod).volumes[0]!.persistentVolumeClaim?.claimName ?? '');
  }

  #probe(pod: Pod): void {
    const message = this.files.get(this.#pvcOf(pod)?.spec?.volumeName ?? '');
    const containerStatuses = [{ name: 'probe', state: { terminated: { ...(message && { message }) } } }];
    this.#api.put({ ...pod, status: { phase: 'Succeeded', containerStatuses } });
  }

  /** A PVC is not deleted while a pod uses it. */
  #protect(pvc: KubeObject): void {
    const isUsed = this.#api
      .all(POD)
      .some((pod) => specOf(pod).volumes.some((one) => one.persistentVolumeClaim?.claimName === pvc.metadata.name));
    if (isUsed !== (pvc.metadata.finalizers?.length === 1))
      this.#api.put({ ...pvc, metadata: { ...pvc.metadata, finalizers: isUsed ? ['protection'] : [] } });
  }

  #run(pod: Pod, nowMs: number): void {
    const id = idOf(pod);
    const isBroken = specOf(pod).containers[0]!.image === BROKEN_IMAGE || this.crashing.has(id);
    const process = this.#kafka.processes.get(id);
    if (process === undefined && !isBroken && !awaitsPlacement(pod)) this.#start(pod, nowMs);
    // Each node reads its files at other times.
    else if (process !== undefined && (nowMs / 1000) % 3 === id % 3) process.files = this.#filesOf(pod);
    const status = {
      podIP: `10.0.0.${id}`,
      conditions: [{ type: 'Ready', status: this.#kafka.isServing(id) ? 'True' : 'False' } as const],
      containerStatuses: [{ name: 'kafka', state: isBroken ? { waiting: { message: 'Back-off' } } : { running: {} } }],
    };
    if (!isSame(status, pod.status)) this.#api.put({ ...pod, spec: { nodeName: `machine-${id % 3}` }, status });
  }

  #start(pod: Pod, startedMs: number): void {
    const id = idOf(pod);
    const { name, namespace, uid } = pod.metadata;
    const { data = {} } = this.#api.find(CONFIG_MAP, namespace, name)!;
    const config = parseProperties(data['server.config']!);
    const pvc = this.#pvcOf(pod);
    const initialVoters = [...(data['initial.controllers'] ?? '').matchAll(/(\d+)@[^,]*:([^,]+)/g)].map(
      ([, id, directoryId]) => ({ id: Number(id), directoryId: directoryId! }),
    );
    const volume = pvc?.spec?.volumeName ?? pvc?.metadata.uid ?? uid!;
    const version = config.has('controller.quorum.voters') ? 0 : 1;
    const files = getOrInsert(
      this.files,
      volume,
      () => `cluster.id=${data['cluster.id']}\nnode.id=${id}\n"data_version":${version}`,
    );
    if (data['cluster.id'] !== undefined && !files.includes(data['cluster.id']) && !files.includes('undefined'))
      this.#kafka.harms.push(`node ${id} was started for another cluster`);

    const directoryId = getOrInsert(this.#volumes, volume, () => {
      const own = initialVoters.find((voter) => voter.id === id)?.directoryId;
      if ([...this.#volumes.values()].includes(own!))
        this.#kafka.harms.push(`node ${id} votes again with an empty log`);
      if (own !== undefined && !isSame(initialVoters, this.#kafka.voters) && this.#kafka.partitions.length > 0 && pvc)
        this.#kafka.harms.push('a second quorum was founded');
      if (own !== undefined) this.#kafka.voters = initialVoters;
      return own ?? volume;
    });
    this.#kafka.processes.set(id, { id, config, directoryId, startedMs, files: this.#filesOf(pod) });
  }

  #filesOf({ metadata: { namespace, name } }: Pod): Process['files'] {
    const secret = this.#api.find(SECRET, namespace, name);
    const [chain = '', trust = ''] = [secretText(secret, `${name}.crt`), secretText(secret, 'cluster-ca.crt')];
    return { serial: secret?.metadata.annotations?.['skarab.io/serial'] ?? '', chain, trust };
  }

  /**
   * Each node must trust the issuer of each other node directly, so that no certificate in between hides a step that
   * came too early.
   */
  #checkTrust(): void {
    const all = [...this.#kafka.processes.values()].filter(({ files }) => files.trust !== '');
    for (const { id, files } of all) {
      for (const other of all) {
        const isTrusted = getOrInsert(this.#trusted, `${files.serial} ${other.files.serial}`, () =>
          certificatesIn(other.files.trust).some(({ publicKey }) => new X509Certificate(files.chain).verify(publicKey)),
        );
        if (!isTrusted) this.#kafka.harms.push(`node ${other.id} does not trust node ${id}`);
      }
    }
  }
}
