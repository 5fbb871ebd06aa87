/**
 * Decides the next step for a cluster. It remembers nothing: all progress is in Kubernetes and in Kafka, so the operator can be killed at any time.
 */
import type { Notice } from '../../conditions.ts';
import { isSame } from '../../objects.ts';
import type { Ledger } from '../ledger.ts';
import type { Observed, View } from '../observed.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { advanceAuthorities, maintainAuthorities } from './authorities.ts';
import { firstLedger } from './identity.ts';
import { launchPods } from './launching.ts';
import { wantedLedger } from './membership.ts';
import { deleteUnused, takeOver, writeObjects } from './objects.ts';
import { fillBrokers, retire } from './retiring.ts';
import { passOnManualRolls, roll, writeBudget } from './rolling.ts';
import { configure, upgradeMetadata } from './settings.ts';
import { type Phase, type Step, saving, step, wait } from './step.ts';
import { changeVoters } from './voters.ts';

/** The next step, if there is one. A decision with neither a step nor a wait means that the cluster is ready. */
export interface Decision {
  readonly step?: Step;
  readonly waits: readonly Notice[];
  readonly warnings: readonly Notice[];
}

/** The steps that the current reconciliation must not repeat, keyed by step text. The value is the step's error message, or '' if it succeeded but its effect is not visible yet. */
export type Attempts = ReadonlyMap<string, string>;

/** Returns the next step, or the reasons to wait. Errors: InvalidResourceError, before any step is taken, if the resources ask for a dangerous change. */
export function decide(
  spec: ClusterSpec,
  ledger: Ledger | undefined,
  observed: Observed,
  attempts: Attempts,
): Decision {
  const view = { spec, ledger: ledger ?? firstLedger(spec, observed), observed };
  const wanted = wantedLedger(view);
  const isCurrent = ledger !== undefined && isSame(wanted, ledger);
  return firstStepOf(isCurrent ? phases(view) : [step('Note the nodes', saving(view, wanted))], attempts);
}

function* phases(view: View): Phase {
  yield* maintainAuthorities(view);
  yield* writeObjects(view);
  yield* takeOver(view);
  yield* launchPods(view);
  yield* passOnManualRolls(view);
  yield* writeBudget(view);
  yield* changeVoters(view);
  const settings = [...configure(view)];
  yield* settings;
  yield* retire(view);
  // Our configuration files leave out the dynamic configurations. So a pod that Strimzi started must not restart until they are set in Kafka.
  yield* roll(view, settings.length === 0);
  if (view.observed.problem !== undefined) yield wait('Kafka', `Kafka does not respond: ${view.observed.problem}.`);
  yield* upgradeMetadata(view);
  yield* fillBrokers(view);
  yield* advanceAuthorities(view);
  yield* deleteUnused(view);
}

/** Returns the first step that has not been attempted yet, with the waits and warnings before it. A failed step does not block the later ones. */
export function firstStepOf(findings: Phase, attempts: Attempts): Decision {
  const waits: Notice[] = [];
  const warnings: Notice[] = [];
  for (const finding of findings) {
    if ('wait' in finding) waits.push(finding.wait);
    else if ('warning' in finding) warnings.push(finding.warning);
    else {
      const error = attempts.get(finding.text);
      if (error === undefined) return { step: finding, waits, warnings };
      if (error === '')
        waits.push({ reason: 'Kafka', message: `Waiting for the effect of this step: ${finding.text}.` });
      else waits.unshift({ reason: 'StepFailed', message: `This step has failed: ${finding.text}. ${error}` });
    }
  }
  return { waits, warnings };
}
