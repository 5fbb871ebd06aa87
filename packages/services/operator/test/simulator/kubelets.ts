/**
 * The scheduler and the kubelets of the simulator. They run each pod's node in the model of Kafka, from its ConfigMap,
 * Secret and PVC.
 */
import { X509Certificate } from 'node:crypto';
import { getOrInsert } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { certificatesIn } from '@skarab/security';
import { awaitsPlacement } from '../../src/core/cluster/pods.ts';
import { CONFIG_MAP, POD, type Pod, PVC, SECRET } from '../../src/core/kinds.ts';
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

export class Kubelets {
  /** The IDs of the nodes that have stopped, in groups of those that did so at the same time. */
  readonly rounds: number[][] = [];
  /** The nodes that end as soon as they start. */
  readonly crashing = new Set<number>();
  readonly #api: MemoryApi;
  readonly #kafka: KafkaModel;
  /** The directory ID of each formatted volume, by the UID of its PVC or pod. */
  readonly #volumes = new Map<string, string>();
  readonly #trusted = new Map<string, boolean>();

  constructor(api: MemoryApi, kafka: KafkaModel) {
    this.#api = api;
    this.#kafka = kafka;
  }

  advance(nowMs: number): void {
    const stopping = this.#api.all(POD).filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
    if (stopping.length > 0) this.rounds.push(stopping.map(idOf));
    for (const pod of stopping) this.end(pod, false);
    for (const pod of this.#api.all(POD)) this.#run(pod, nowMs);
    for (const pvc of this.#api.all(PVC)) this.#protect(pvc);
    this.#kafka.advance(nowMs);
    this.#checkTrust();
  }

  end(pod: Pod, isFault: boolean): void {
    this.#kafka.stop(idOf(pod), isFault);
    this.#api.remove(pod, true);
    for (const pvc of this.#api.all(PVC)) this.#protect(pvc);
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
    const pvc = this.#api.find(PVC, namespace, specOf(pod).volumes[0]!.persistentVolumeClaim?.claimName ?? '');
    const initialVoters = [...(data['initial.controllers'] ?? '').matchAll(/(\d+)@[^,]*:([^,]+)/g)].map(
      ([, id, directoryId]) => ({ id: Number(id), directoryId: directoryId! }),
    );
    const volume = pvc?.metadata.uid ?? uid!;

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
