/**
 * Adds and removes KRaft voters, one at a time, until the voters are exactly the controllers that the pools specify.
 *
 * A quorum is available only while a majority of its voters has caught up. So a controller becomes a voter only after
 * it has caught up as an observer, and all new voters are added before any old one is removed.
 *
 * For example, the controllers move from the nodes 0, 1 and 2 to a new pool with 3, 4 and 5. The quorum grows from 3
 * voters to 6, and then shrinks to 3. The step from 6 to 5 waits until 3 of the remaining 5 have caught up. Lagging
 * voters are removed first, and the leader last.
 *
 * A controller that has lost its volume returns as an observer with a new directory ID. Its old voter entry is removed,
 * and it is added again like a new controller.
 */
import { isController } from '../cluster-state.ts';
import type { ClusterView, QuorumMember } from '../observed.ts';
import { isReady, podOf, rolesOf } from '../pods.ts';
import { majorityOf } from './availability.ts';
import { desiredRoles } from './membership.ts';
import { type Phase, progress, saveAction, step, stepWithEvent } from './step.ts';

export function* changeVoters(view: ClusterView): Phase {
  const { spec, clusterState } = view;
  const { quorum } = view.observed;
  if (quorum === undefined || clusterState.voters !== undefined) return;
  if (clusterState.initialVoters !== undefined)
    return yield step(
      'Record that the quorum has formed',
      saveAction(view, { ...clusterState, initialVoters: undefined }),
    );

  const voters = quorum.members.filter(({ isVoter }) => isVoter);
  const removal = ({ id, directoryId }: QuorumMember) => ({ type: 'removeVoter', id, directoryId }) as const;
  const wanted = clusterState.nodes.filter((node) => isController({ roles: desiredRoles(view, node) }));
  let isComplete = true;

  for (const node of wanted) {
    const name = spec.names.pod(node);
    const voter = voters.find(({ id }) => id === node.id);
    const observer = quorum.members.find(({ id, isVoter, isCaughtUp }) => id === node.id && !isVoter && isCaughtUp);
    if (voter !== undefined && (voter.isFetching || observer === undefined)) continue;
    isComplete = false;
    const pod = podOf(view, node);

    if (voter !== undefined)
      yield stepWithEvent('Quorum', `Remove the voter of the lost volume of ${name} from the quorum`, removal(voter));
    else if (observer === undefined || !isReady(pod) || !rolesOf(pod).includes('controller'))
      yield progress('Quorum', `Waiting for ${name} to catch up with the quorum.`);
    else
      yield stepWithEvent('Quorum', `Make ${name} a voter`, {
        type: 'addVoter',
        id: node.id,
        directoryId: observer.directoryId,
        host: spec.names.nodeHost(node),
      });
  }

  const unwanted = voters.filter(({ id }) =>
    clusterState.nodes.some((node) => node.id === id && !wanted.includes(node)),
  );
  const rank = ({ id, isCaughtUp }: QuorumMember): number => Number(isCaughtUp) + Number(id === quorum.leaderId);
  const [first] = unwanted.sort((a, b) => rank(a) - rank(b));
  if (first === undefined || !isComplete) return;

  const left = voters.filter((voter) => voter !== first && voter.isCaughtUp).length;
  if (left < majorityOf(voters.length - 1))
    yield progress(
      'Quorum',
      `Node ${first.id} keeps its vote until a majority of the other controllers has caught up.`,
    );
  else yield stepWithEvent('Quorum', `Remove the vote of node ${first.id}`, removal(first));
}
