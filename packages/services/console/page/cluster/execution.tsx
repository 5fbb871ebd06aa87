/** What the rebalancer is doing, or how its latest execution has ended. */
import type { Execution, RebalanceProgress } from '../../src/api/services.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { count, counted, size, time } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';

const SHOWN_NOTES = 10;
const ICONS = { succeeded: 'good', stopped: 'notice', failed: 'critical' } as const;

interface Props {
  readonly execution: Execution;
  readonly progress: RebalanceProgress;
  readonly isAllowed: boolean;
}

function headlineOf({ state, operation = 'rebalance' }: Execution): string {
  const name = operation === 'rebalance' ? operation : `operation ${operation}`;
  if (state === 'running' || state === 'stopping') return `${name === operation ? 'A' : 'The'} ${name} is ${state}.`;
  return `The latest ${name} ${state === 'stopped' ? 'was' : 'has'} ${state}.`;
}

const originOf = ({ startedMs, origin = 'The reason is not known' }: Execution): string =>
  startedMs === undefined ? `${origin}.` : `Started at ${time(startedMs)}: ${origin}.`;

function Stop({ execution, isAllowed }: Omit<Props, 'progress'>) {
  const { id, operation = 'rebalance' } = execution;
  const name = operation === 'rebalance' ? operation : 'operation';
  const run = () => request('DELETE', urlOf(['rebalance'], { execution: id })).then(() => `The ${name} is stopping.`);
  return (
    <ActionButton
      label={`Stop ${name}`}
      title={`Stop the ${name === operation ? name : `operation ${operation}`}?`}
      look="danger"
      isAllowed={isAllowed}
      run={run}
      effect={`${originOf(execution)} The moves in flight are cancelled, and what they have copied is discarded. No further move begins. Finished moves stay.`}
    />
  );
}

export function ExecutionCard({ execution, progress, isAllowed }: Props) {
  const { state, failedMoves, notes } = execution;
  const { isRunning, moves, finishedMoves, bytes, movedBytes } = progress;
  return (
    <section class="card load stack" aria-label="Execution">
      <div class="toolbar">
        {state !== 'running' && state !== 'stopping' && <Icon name={ICONS[state]} />}
        <h2>{headlineOf(execution)}</h2>
        <div class="actions">{isRunning && <Stop execution={execution} isAllowed={isAllowed} />}</div>
      </div>
      {isRunning && (
        <progress aria-label="Rebalance" value={bytes ? movedBytes : finishedMoves} max={bytes || moves || 1} />
      )}
      <p>
        {count(finishedMoves)} of {counted(moves, 'move')} finished, {!!failedMoves && `${count(failedMoves)} failed, `}
        {size(movedBytes)} of {size(bytes)} copied
      </p>
      <small>{originOf(execution)}</small>
      {notes.slice(0, SHOWN_NOTES).map((note) => (
        <p key={note} class="warning-text">
          {note}
        </p>
      ))}
      {notes.length > SHOWN_NOTES && <small>skarab rebalance status shows all {notes.length} warnings.</small>}
    </section>
  );
}
