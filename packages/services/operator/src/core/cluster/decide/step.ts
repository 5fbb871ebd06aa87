/**
 * Defines the actions that the operator can take on a cluster. Actions are plain values: the pure core returns them,
 * and the controller performs them.
 */
import type { Notice } from '../../conditions.ts';
import { INSTALLATION_KEY } from '../../installation.ts';
import { CONFIG_MAP } from '../../kinds.ts';
import { canonicalJson, type Kind, type KubeObject, type ObjectMeta, type StringMap } from '../../objects.ts';
import { isUpToDate, withOwnership } from '../../ownership.ts';
import { GRACE_MS, type Wait } from '../../readiness.ts';
import type { CertificateAuthority, Signer } from '../certificate-authority.ts';
import { CLUSTER_STATE_KEY, type ClusterState } from '../cluster-state.ts';
import type { CaName } from '../names.ts';
import { type ClusterView, find, type PodView } from '../observed.ts';
import { type Rendered, rendered } from '../render/rendered.ts';

export type KubernetesAction =
  | ({ readonly type: 'apply' } & Rendered)
  | ({ readonly type: 'create' } & Rendered)
  | { readonly type: 'delete'; readonly kind: Kind; readonly object: KubeObject }
  | {
      readonly type: 'annotate';
      readonly kind: Kind;
      readonly object: KubeObject;
      readonly annotations: Readonly<Record<string, string | null>>;
    };

/** Actions that generate keys or certificates, which the pure core cannot do. Each writes one Secret. */
export type CertificateAction =
  | {
      readonly type: 'ca';
      readonly which: CaName;
      readonly metadata: ObjectMeta;
      readonly ca: CertificateAuthority | undefined;
      /**
       * What to generate before the Secret is written: the first CA key, a renewed certificate for the current key, or
       * the next key.
       */
      readonly make?: 'first' | 'renewed' | 'next';
    }
  | { readonly type: 'publish'; readonly metadata: ObjectMeta; readonly bundle: string }
  | {
      readonly type: 'certify';
      readonly metadata: ObjectMeta;
      readonly signer: Signer;
      readonly hosts: readonly string[];
      readonly files: StringMap;
    };

export type KafkaAction =
  /** Changes dynamic broker configurations. Without `broker`, it changes the cluster-wide defaults. */
  | {
      readonly type: 'configure';
      readonly broker?: number;
      readonly set: StringMap;
      readonly remove: readonly string[];
    }
  | { readonly type: 'quotas'; readonly set: Readonly<Record<string, number>>; readonly remove: readonly string[] }
  | { readonly type: 'addVoter'; readonly id: number; readonly directoryId: string; readonly host: string }
  | { readonly type: 'removeVoter'; readonly id: number; readonly directoryId: string }
  | { readonly type: 'unregister'; readonly id: number }
  | { readonly type: 'unregisterController'; readonly id: number }
  | { readonly type: 'elect'; readonly partitions: readonly { readonly topic: string; readonly partition: number }[] }
  | { readonly type: 'upgrade'; readonly level: number }
  | { readonly type: 'move'; readonly mode: 'add-brokers' | 'remove-brokers'; readonly brokers: readonly number[] };

export type Action = KubernetesAction | CertificateAction | KafkaAction;

/** Actions that are performed in order. They are not atomic: the operator may be killed between any two of them. */
export interface Step {
  /**
   * What the step does, as an imperative sentence for logs and events. It also identifies the step within a
   * reconciliation.
   */
  readonly text: string;
  readonly actions: readonly Action[];
  /** The `reason` field of the Kubernetes event for this step. If it is undefined, the step is only logged. */
  readonly reason?: string | undefined;
}

/** The grace for single requests to Kafka, which often fail for a moment when a node restarts. */
export const REQUEST_GRACE_MS = 60_000;

/**
 * What a phase of `decide` yields: a step to take, a reason to wait, or a warning. Each phase checks its own
 * preconditions, because a step of an earlier phase may have failed.
 */
export type PhaseResult = Step | { readonly wait: Wait } | { readonly warning: Notice };
export type Phase = Iterable<PhaseResult>;

export const step = (text: string, ...actions: readonly Action[]): Step => ({ text, actions });
export const stepWithEvent = (reason: string, text: string, ...actions: readonly Action[]): Step => ({
  text,
  actions,
  reason,
});
export const wait = (reason: string, message: string): PhaseResult => ({ wait: { reason, message } });
export const progress = (reason: string, message: string, graceMs = GRACE_MS): PhaseResult => ({
  wait: { reason, message, graceMs },
});
export const warn = (reason: string, message: string): PhaseResult => ({ warning: { reason, message } });

export function saveAction(view: ClusterView, clusterState: ClusterState): Action {
  return { type: 'apply', ...renderClusterState(view, { ...clusterState, revision: clusterState.revision + 1 }) };
}

export function renderClusterState(
  { spec: { names, installation } }: ClusterView,
  clusterState: ClusterState,
): Rendered {
  const data = { [CLUSTER_STATE_KEY]: canonicalJson(clusterState), [INSTALLATION_KEY]: canonicalJson(installation) };
  return rendered(CONFIG_MAP, { name: names.clusterState, labels: names.labels() }, { data });
}

/** Yields a step for each of the objects that is missing or out of date. */
export function* applySteps({ spec, observed }: PodView, objects: readonly Rendered[]): Phase {
  for (const { kind, object } of objects) {
    const existing = find(observed, kind, object.metadata.name);
    if (existing === undefined || !isUpToDate(existing, withOwnership(object, spec.resource)))
      yield step(`Write the ${kind.kind} ${object.metadata.name}`, { type: 'apply', kind, object });
  }
}

export const deleteAction = (kind: Kind, object: KubeObject): Action => ({ type: 'delete', kind, object });
