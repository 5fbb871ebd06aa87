import type { RebalanceProgress, RebalanceProposal } from '../../src/api/services.ts';
import { listText } from '../../src/core/health/wording.ts';
import { ActionButton } from '../shared/action-button.tsx';
import { request, urlOf } from '../shared/api.ts';
import { count, counted, size, words } from '../shared/format.ts';
import { Icon } from '../shared/icon.tsx';
import { Bar, Facts, Heading } from '../shared/layout.tsx';
import { useLoaded } from '../shared/loaded.ts';
import { useClusterPermission } from '../shared/session.ts';
import { Alert, Loading, WhenLoaded } from '../shared/states.tsx';
import { ExecutionCard } from './execution.tsx';

/** The response of `rebalance/proposal`. It is an empty object while the proposal is still being computed. */
type Proposed = RebalanceProposal | { readonly brokers?: undefined };

const LOADS = [
  ['diskBytes', 'Disk', size],
  ['replicas', 'Replicas', count],
  ['leaders', 'Leaders', count],
] as const;

const NAMED_TOPICS = 10;

const start = (proposal: string | undefined) => () =>
  request('POST', urlOf(['rebalance'], { proposal })).then(() => 'The rebalance has started.');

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
          {brokers.map(({ id, fault, [load]: { before, after } }) => (
            <div key={id}>
              <span class={fault && 'warning-text'}>
                Broker {id} {fault}
              </span>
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

interface ProposalProps {
  readonly proposal: RebalanceProposal;
  readonly isAllowed: boolean;
  onRenew(): void;
}

function Proposal({ proposal, isAllowed, onRenew }: ProposalProps) {
  const { id, replicaMoves, leaderMoves, bytesToMove, topics, warnings, balance, goals, brokers } = proposal;
  const hasMoves = replicaMoves + leaderMoves > 0;
  const moves = [
    ...(replicaMoves > 0 ? [`${counted(replicaMoves, 'replica')} with ${size(bytesToMove)}`] : []),
    ...(leaderMoves > 0 ? [counted(leaderMoves, 'leader')] : []),
  ].join(' and ');
  const faults = brokers.flatMap(({ id, fault }) => (fault ? `Broker ${id} ${fault}.` : []));
  const open = goals.filter(({ status }) => status === 'VIOLATED' || status === 'FIXED');

  return (
    <>
      {faults.length > 0 && (
        <Alert
          failure={{
            message: faults.join(' '),
            advice: 'Repair that first. The scores and goals below do not say that the cluster is healthy.',
          }}
        />
      )}
      <div class="toolbar">
        <h2>{hasMoves ? `The rebalancer proposes to move ${moves}.` : 'No move would improve the balance.'}</h2>
        <div class="actions">
          <button type="button" onClick={onRenew}>
            New proposal
          </button>
          <ActionButton
            label="Start rebalance"
            title="Start the rebalance?"
            look="primary"
            isAllowed={isAllowed && hasMoves}
            run={start(id)}
            effect={`This moves ${moves}. ${id ? 'Nothing moves if the cluster has changed since this proposal.' : 'The plan is computed again from the current load.'} Copying uses network and disk bandwidth, and you can stop it at any time.`}
          />
        </div>
      </div>
      {warnings.map((warning) => (
        <p key={warning} class="warning-text">
          {warning}
        </p>
      ))}
      <Facts
        facts={{
          'Balancedness now': `${count(balance.before)} of 100`,
          'Balancedness afterwards': `${count(balance.after)} of 100`,
          'Data to move': size(bytesToMove),
          Topics: listText(topics, NAMED_TOPICS) || undefined,
        }}
      />
      <LoadCharts brokers={brokers} />
      <h2>Goals</h2>
      <ul class="card checks" aria-label="Goals">
        <li>
          <span>
            <Icon name={faults.length > 0 ? 'unknown' : 'good'} />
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
          <Proposal proposal={proposal} isAllowed={isAllowed} onRenew={loaded.retry} />
        ) : (
          <Loading text="The rebalancer is computing a proposal…" />
        )
      }
    </WhenLoaded>
  );
}

export function Rebalance() {
  const loaded = useLoaded<RebalanceProgress>(urlOf(['rebalance']), ({ isRunning }) => (isRunning ? 1000 : 5000));
  const isAllowed = useClusterPermission('ALTER');
  return (
    <>
      <Heading title="Rebalance" />
      <WhenLoaded loaded={loaded}>
        {({ execution, ...progress }) => (
          <>
            {/* The key closes the dialog if another execution begins. */}
            {execution && (
              <ExecutionCard key={execution.id} execution={execution} progress={progress} isAllowed={isAllowed} />
            )}
            {!progress.isRunning && <ProposalLoader isAllowed={isAllowed} />}
          </>
        )}
      </WhenLoaded>
    </>
  );
}
