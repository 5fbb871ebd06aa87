/**
 * Decides the next step for a cluster. It keeps no state in memory. All progress is stored in Kubernetes and in Kafka,
 * so the operator can be killed at any time.
 */
import type { Notice } from '../../conditions.ts';
import { isSame } from '../../objects.ts';
import type { Wait } from '../../readiness.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { ClusterView, ObservedState } from '../observed.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { advanceCaReplacement, maintainCas } from './certificate-authorities.ts';
import { initialClusterState, newestClusterState } from './identity.ts';
import { desiredClusterState } from './membership.ts';
import { deleteUnused, takeOver, writeObjects } from './objects.ts';
import { launchPods } from './pod-creation.ts';
import { propagateManualRolls, roll, writeDisruptionBudget } from './rolling-update.ts';
import { rebalanceToNewBrokers, scaleDown } from './scale-down.ts';
import { configure, upgradeMetadata } from './settings.ts';
import { type Phase, progress, REQUEST_GRACE_MS, type Step, saveAction, step } from './step.ts';
import { deleteProbes, probeVolumes } from './volume-probes.ts';
import { changeVoters } from './voters.ts';

/** The next step, or the reasons to wait. A decision with neither means that the cluster is ready. */
export interface Decision {
  readonly step?: Step;
  readonly waits: readonly Wait[];
  readonly warnings: readonly Notice[];
}

/**
 * The steps that the current reconciliation must not repeat, keyed by step text. The value is the step's error message,
 * or '' if it succeeded but its effect is not visible yet.
 */
export type Attempts = ReadonlyMap<string, string>;

/**
 * Returns the next step, or the reasons to wait.
 *
 * @throws InvalidResourceError, before any step is taken, if the resources ask for a dangerous change.
 */
export function decide(
  spec: ClusterSpec,
  clusterState: ClusterState | undefined,
  observed: ObservedState,
  attempts: Attempts,
): Decision {
  const probing = clusterState === undefined ? [...probeVolumes(spec, observed)] : [];
  if (probing.length > 0) return pickFirstStep(probing, attempts);

  const known = clusterState ? newestClusterState(clusterState, observed) : initialClusterState(spec, observed);
  const view = { spec, clusterState: known, observed };
  const wanted = desiredClusterState(view);
  const isCurrent = clusterState !== undefined && isSame(wanted, clusterState);
  return pickFirstStep(
    isCurrent ? phases(view) : [step('Record the nodes in the cluster state', saveAction(view, wanted))],
    attempts,
  );
}

function* phases(view: ClusterView): Phase {
  yield* deleteProbes(view.observed);
  yield* maintainCas(view);
  yield* writeObjects(view);
  yield* takeOver(view);
  yield* launchPods(view);
  yield* propagateManualRolls(view);
  yield* writeDisruptionBudget(view);
  yield* changeVoters(view);
  const settings = [...configure(view)];
  yield* settings.filter((result) => 'actions' in result);
  yield* scaleDown(view);
  // Do not restart a pod that Strimzi started until the dynamic configurations are set in Kafka. This operator leaves
  // those configurations out of the files, so a restarted node would lose them.
  yield* roll(view, !settings.some((result) => 'actions' in result));
  yield* settings.filter((result) => !('actions' in result));
  if (view.observed.problem !== undefined)
    yield progress('Kafka', `Kafka does not respond: ${view.observed.problem}.`, REQUEST_GRACE_MS);
  yield* upgradeMetadata(view);
  yield* rebalanceToNewBrokers(view);
  yield* advanceCaReplacement(view);
  yield* deleteUnused(view);
}

/**
 * Returns the first step that has not been attempted yet, together with the reasons to wait and the warnings that
 * precede it. A failed step does not block later steps.
 */
export function pickFirstStep(results: Phase, attempts: Attempts): Decision {
  const waits: Wait[] = [];
  const warnings: Notice[] = [];
  for (const result of results) {
    if ('wait' in result) waits.push(result.wait);
    else if ('warning' in result) warnings.push(result.warning);
    else {
      const error = attempts.get(result.text);
      if (error === undefined) return { step: result, waits, warnings };
      // An election fails if its broker has just left an ISR. The next reconciliation tries again.
      const isTransient = error === '' || result.actions.every(({ type }) => type === 'elect');
      const grace = isTransient && { graceMs: REQUEST_GRACE_MS };
      if (error === '')
        waits.push({ reason: 'Kafka', message: `Waiting for the effect of this step: ${result.text}.`, ...grace });
      else waits.unshift({ reason: 'StepFailed', message: `This step has failed: ${result.text}. ${error}`, ...grace });
    }
  }
  return { waits, warnings };
}
