import type { RebalanceProgress, RebalanceProposal } from '../../src/api/services.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { count, counted, size, words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { Bar, Facts, Heading } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { useClusterPermission } from '../shared/session.ts';
import { Loading, WhenLoaded } from '../shared/states.tsx';

/** The response of `rebalance/proposal`. It is an empty object while the proposal is still being computed. */
type Proposed = RebalanceProposal | { readonly brokers?: undefined };

const LOADS = [
  ['diskBytes', 'Disk', size],
  ['replicas', 'Replicas', count],
  ['leaders', 'Leaders', count],
] as const;

const send = (method: string, outcome: string, proposal?: string) => () =>
  request(method, urlOf(['rebalance'], { proposal })).then(() => outcome);

/** Bar charts of each broker's load, now and after the proposed moves. */
const LoadCharts = ({ brokers }: Pick<RebalanceProposal, 'brokers'>) => (
  <div class="columns">
    {LOADS.map(([load, title, format]) => {
      const whole = Math.max(...brokers.flatMap((broker) => [broker[load].before, broker[load].after]));

      return (
        <section key={load} class="card load">
          <h2>
            {title}{' '}
            <small>
              <i class="before" /> now <i /> proposed
            </small>
          </h2>
          {brokers.map(({ id, [load]: { before, after } }) => (
            <div key={id}>
              <span>Broker {id}</span>
              <span class="quiet">{before === after ? format(after) : `${format(before)} → ${format(after)}`}</span>
              <Bar part={before} whole={whole} tone="neutral" />
              <Bar part={after} whole={whole} />
            </div>
          ))}
        </section>
      );
    })}
  </div>
);

function Proposal({ proposal, isAllowed }: { readonly proposal: RebalanceProposal; readonly isAllowed: boolean }) {
  const { id, replicaMoves, leaderMoves, bytesToMove, balance, goals, brokers } = proposal;
  const hasMoves = replicaMoves + leaderMoves > 0;
  const moves = [
    ...(replicaMoves > 0 ? [`${counted(replicaMoves, 'replica')} with ${size(bytesToMove)}`] : []),
    ...(leaderMoves > 0 ? [counted(leaderMoves, 'leader')] : []),
  ].join(' and ');
  const open = goals.filter(({ status }) => status === 'VIOLATED' || status === 'FIXED');

  return (
    <>
      <div class="toolbar">
        <h2>{hasMoves ? `The rebalancer proposes to move ${moves}.` : 'No move would improve the balance.'}</h2>
        <div class="actions">
          <ActionButton
            label="Start rebalance"
            title="Start the rebalance?"
            look="primary"
            isAllowed={isAllowed && hasMoves}
            run={send('POST', 'The rebalance has started.', id)}
            effect={`This moves ${moves}. ${id ? 'Nothing moves if the cluster has changed since this proposal.' : 'The plan is computed again from the current load.'} Copying uses network and disk bandwidth, and you can stop it at any time.`}
          />
        </div>
      </div>
      <Facts
        facts={{
          'Balancedness now': `${count(balance.before)} of 100`,
          'Balancedness afterwards': `${count(balance.after)} of 100`,
          'Data to move': size(bytesToMove),
        }}
      />
      <LoadCharts brokers={brokers} />
      <h2>Goals</h2>
      <ul class="card checks" aria-label="Goals">
        <li>
          <span>
            <Icon name="good" />
            {count(goals.length - open.length)} of {counted(goals.length, 'goal')}
          </span>
          <small>Already met</small>
        </li>
        {open.map(({ name, status }) => (
          <li key={name}>
            <span>
              <Icon name={status === 'VIOLATED' ? 'warning' : 'good'} />
              {words(name.replace(/Goal$/, ''))}
            </span>
            <small>{status === 'VIOLATED' ? 'Not met after the moves' : 'Met after the moves'}</small>
          </li>
        ))}
      </ul>
    </>
  );
}

function ProposalLoader({ isAllowed }: { readonly isAllowed: boolean }) {
  const loaded = useLoaded<Proposed>(urlOf(['rebalance', 'proposal']), ({ brokers }) => (brokers ? 60_000 : 1000));
  return (
    <WhenLoaded loaded={loaded}>
      {(proposal) =>
        proposal.brokers ? (
          <Proposal proposal={proposal} isAllowed={isAllowed} />
        ) : (
          <Loading text="The rebalancer is computing a proposal…" />
        )
      }
    </WhenLoaded>
  );
}

const RunningRebalance = ({
  progress,
  isAllowed,
}: {
  readonly progress: RebalanceProgress;
  readonly isAllowed: boolean;
}) => (
  <section class="card load stack">
    <div class="toolbar">
      <h2>A rebalance is running.</h2>
      <div class="actions">
        <ActionButton
          label="Stop rebalance"
          title="Stop the rebalance?"
          look="danger"
          isAllowed={isAllowed}
          run={send('DELETE', 'The rebalance is stopping.')}
          effect="No further move begins. The replicas that have moved stay where they are."
        />
      </div>
    </div>
    <progress
      aria-label="Rebalance"
      value={progress.bytes ? progress.movedBytes : progress.finishedMoves}
      max={progress.bytes || progress.moves || 1}
    />
    <p>
      {count(progress.finishedMoves)} of {counted(progress.moves, 'move')} finished, {size(progress.movedBytes)} of{' '}
      {size(progress.bytes)} copied
    </p>
  </section>
);

export function Rebalance() {
  const loaded = useLoaded<RebalanceProgress>(urlOf(['rebalance']), ({ isRunning }) => (isRunning ? 1000 : 5000));
  const isAllowed = useClusterPermission('ALTER');
  return (
    <>
      <Heading title="Rebalance" />
      <WhenLoaded loaded={loaded}>
        {(progress) =>
          progress.isRunning ? (
            <RunningRebalance progress={progress} isAllowed={isAllowed} />
          ) : (
            <ProposalLoader isAllowed={isAllowed} />
          )
        }
      </WhenLoaded>
    </>
  );
}
