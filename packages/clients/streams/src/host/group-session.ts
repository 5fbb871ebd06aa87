/**
 * Does the network I/O for a member of the group, independently of record processing. It also chooses the group
 * protocol, and fetches and commits the group's offsets.
 *
 * With `groupProtocol: 'auto'`, a classic group stays classic, even after the brokers have gained streams groups.
 * Members that restart one by one could not join it otherwise. Any other group is a streams group if the brokers have
 * them.
 */
import { ExponentialBackoff, KafkaError, randomUuid, sleep, ZERO_UUID } from '@skarab/base';
import type { GroupMetadata, OffsetToCommit, TopicPartition } from '@skarab/client';
import { type ClientContext, type CommittedPosition, ConsumeLoop, GroupOffsets } from '@skarab/client/internal';
import { CoordinatorChannel, CoordinatorType, isCoordinatorGone } from '@skarab/connections';
import { type DescribeGroupsResponse, describeGroupsApi, isRetriable } from '@skarab/protocol';
import type { AssignedTask } from '../core/runtime/assignment.ts';
import { ClassicMember, type ClassicPorts } from '../core/runtime/classic-member.ts';
import type { Departure, GroupCall, GroupMember, MemberDescription } from '../core/runtime/group-member.ts';
import type { TaskProgress } from '../core/runtime/offset-reports.ts';
import { StreamsMember } from '../core/runtime/streams-member.ts';
import type { Plan } from '../core/topology/plan.ts';
import type { StreamsConfig } from './streams-options.ts';
import { CLASSIC_SETTINGS, streamsSettings } from './streams-settings.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';

interface SessionDependencies extends Pick<ClassicPorts, 'localStates'> {
  readonly plan: Plan;
  readonly config: StreamsConfig;
  readonly context: ClientContext;
  /** The timeout for the coordinator's first response, and for each offset fetch and commit. */
  readonly timeoutMs: number;
  readonly telemetry: StreamsTelemetry;
  readonly taskProgress: () => readonly TaskProgress[] | undefined;
  /** Called when the member's assignment or state may have changed. */
  readonly onChanged: () => void;
  readonly fail: (error: unknown) => void;
}

const LEAVE_TIMEOUT_MS = 5000;
/** How long a commit that the coordinator has rejected waits for the JoinGroup response with the next generation. */
const GENERATION_TIMEOUT_MS = 5000;
const GENERATION_POLL_MS = 5;

export class GroupSession {
  /** The member for the chosen protocol. It does not change once it has joined. */
  member: GroupMember;
  readonly #members: Readonly<Record<GroupMember['protocol'], GroupMember>>;
  readonly #dependencies: SessionDependencies;
  readonly #coordinator: CoordinatorChannel;
  readonly #offsets: GroupOffsets;
  readonly #loop: ConsumeLoop;
  readonly #backoff: ExponentialBackoff;
  readonly #isStateful: boolean;
  /** The last request to the coordinator, apart from those that wait for other members. */
  #sent: Promise<void> = Promise.resolve();
  #phase: 'new' | 'member' | 'left' = 'new';
  /** When to look up the kind of the group: Infinity during the lookup, and undefined if the protocol is chosen. */
  #chooseAtMs: number | undefined;
  #hasAnnounced = false;

  constructor(description: MemberDescription, dependencies: SessionDependencies) {
    const { plan, config, context, timeoutMs, telemetry, localStates, taskProgress } = dependencies;
    this.#dependencies = dependencies;
    this.#coordinator = new CoordinatorChannel(context.cluster, CoordinatorType.GROUP, description.groupId);
    this.#backoff = new ExponentialBackoff(context.cluster.settings.retry, context.random);

    const ports: ClassicPorts = {
      backoff: this.#backoff,
      localStates,
      forgetCoordinator: () => this.#coordinator.forget(),
      onWaiting: (message) => telemetry.report({ type: 'waiting', message }),
      onWarning: (code, message) => telemetry.warn(code, message),
      onOtherProtocol: () => this.#chooseAgain(),
    };
    const incarnation = randomUuid((length) => context.random.bytes(length));
    const statefulSubtopologies = plan.subtopologies
      .filter(({ stores }) => stores.some(({ changelog }) => changelog !== undefined))
      .map(({ id }) => id);
    this.#isStateful = statefulSubtopologies.length > 0;
    this.#members = {
      streams: new StreamsMember(description, ports, {
        isStateful: this.#isStateful,
        taskProgress,
        topologyDescription: config.topologyDescriptionPush ? plan.description : undefined,
      }),
      classic: new ClassicMember(description, { ...config, incarnation, statefulSubtopologies }, ports),
    };
    this.member = this.#members[config.groupProtocol === 'classic' ? 'classic' : 'streams'];
    this.#chooseAgain();

    this.#offsets = new GroupOffsets(
      context,
      this.#coordinator,
      () => this.member.identity,
      () => !this.member.isLost,
    );
    this.#loop = new ConsumeLoop(context, timeoutMs, (nowMs) => this.#step(nowMs));
  }

  /**
   * The group metadata with which a transaction commits offsets on behalf of this member.
   *
   * @throws KafkaError if the group has removed the member. Brokers do not fence a commit without a member ID.
   */
  get metadata(): GroupMetadata {
    const { memberId, epoch } = this.member.identity;
    if (this.member.isLost) throw new KafkaError('UNKNOWN_MEMBER_ID', 'the group has removed this member');
    const nextGeneration = (rejected: number) => this.#nextGeneration(memberId, rejected);
    return { groupId: this.#coordinator.key, memberId, generationId: epoch, nextGeneration };
  }

  join(): void {
    if (this.#phase === 'new') this.#phase = 'member';
    this.#loop.schedule();
  }

  /** Lets the member check for work, for example after its local states have been read. */
  wake(): void {
    this.#loop.schedule();
  }

  /** See `GroupMember.onRunning`. */
  onRunning(tasks: readonly AssignedTask[]): void {
    this.member.onRunning(tasks);
    this.#loop.schedule();
  }

  /**
   * Fetches the committed offsets, keyed by `nameOf(partition)`. It waits until no open transaction has pending offsets
   * for these partitions.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  committed(
    partitions: readonly TopicPartition[],
    signal: AbortSignal,
    timeoutMs: number = this.#dependencies.timeoutMs,
  ): Promise<Map<string, CommittedPosition>> {
    return this.#offsets.fetch(partitions, { timeoutMs, signal });
  }

  /**
   * Like `committed`, but it does not wait for open transactions, and returns the offsets from before them.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  lastCommitted(
    partitions: readonly TopicPartition[] | 'all',
    limits: { readonly timeoutMs: number; readonly signal: AbortSignal },
  ): Promise<Map<string, CommittedPosition>> {
    return this.#offsets.fetch(partitions, limits, false);
  }

  /**
   * Commits without a transaction.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  commit(offsets: readonly OffsetToCommit[], signal: AbortSignal): Promise<void> {
    const owned = offsets.map((offset) => ({ ...offset, lifetime: undefined, topicId: ZERO_UUID }));
    return this.#offsets.commit(owned, { timeoutMs: this.#dependencies.timeoutMs, signal });
  }

  /** Ends the membership as `leaveGroup` says. After a fatal error, the member always leaves. Never rejects. */
  async leave(isClean: boolean): Promise<void> {
    this.#phase = 'left';
    if (this.#coordinator.nodeId !== undefined) {
      await this.#sent;
      const departure = isClean ? this.#departure() : 'for-good';
      for (const call of this.member.leave(departure)) await this.#send({ ...call, timeoutMs: LEAVE_TIMEOUT_MS });
    }
    this.#loop.close();
  }

  #departure(): Departure {
    const { leaveGroup, engine, groupInstanceId } = this.#dependencies.config;
    if (leaveGroup !== 'auto') return leaveGroup === 'never' ? 'restart' : 'for-good';
    if (groupInstanceId !== undefined) return 'restart';
    return engine === 'sqlite' && this.#isStateful ? 'may-return' : 'for-good';
  }

  /**
   * Returns the generation that has followed `rejected`, if the member has kept its tasks. A rebalance thus aborts no
   * transaction.
   */
  async #nextGeneration(memberId: string, rejected: number): Promise<number | undefined> {
    const { clock } = this.#dependencies.context;
    const endMs = clock.monotonicMs() + GENERATION_TIMEOUT_MS;
    for (;;) {
      const now = this.member.identity;
      if (this.member.isLost || now.memberId !== memberId || this.#phase === 'left') return undefined;
      if (now.epoch > rejected) return now.epoch;
      if (!now.isJoining || clock.monotonicMs() >= endMs) return undefined;
      await sleep(clock, GENERATION_POLL_MS);
    }
  }

  #step(nowMs: number): number {
    if (this.#phase !== 'member') return Number.POSITIVE_INFINITY;
    if (this.#mayChoose && this.#lacksStreamsGroups) this.member = this.#members.classic;
    const { member } = this;
    try {
      this.#loop.checkContact();
    } catch (error) {
      this.#dependencies.fail(error);
      return Number.POSITIVE_INFINITY;
    }
    if (this.#chooseAtMs !== undefined && member.error === undefined) return this.#choose(nowMs);

    const { calls, wakeAtMs } = member.step(nowMs);
    for (const call of calls) {
      const sent = this.#send(call);
      if ('to' in call && call.to === 'coordinator' && !call.isLongPoll) this.#sent = sent;
    }
    if (member.error !== undefined) this.#dependencies.fail(member.error);
    else if (member.hasJoined && !this.#hasAnnounced) this.#announce();
    this.#dependencies.onChanged();
    return wakeAtMs;
  }

  get #mayChoose(): boolean {
    return this.#dependencies.config.groupProtocol === 'auto' && !this.member.hasJoined;
  }

  get #lacksStreamsGroups(): boolean {
    return this.#members.streams.error?.code === 'UNSUPPORTED_VERSION';
  }

  #chooseAgain(): void {
    if (this.#mayChoose && !this.#lacksStreamsGroups) this.#chooseAtMs ??= 0;
  }

  /** Looks up whether the group is a classic one. A group that only has offsets has no protocol type. */
  #choose(nowMs: number): number {
    if (nowMs < this.#chooseAtMs!) return this.#chooseAtMs!;
    this.#chooseAtMs = Number.POSITIVE_INFINITY;
    const retry = (atMs: number): void => {
      this.#chooseAtMs = atMs + this.#backoff.delayMs(0);
    };

    const onResponse = ({ groups: [group] }: DescribeGroupsResponse, atMs: number): void => {
      if (group !== undefined && isCoordinatorGone(group.errorCode)) this.#coordinator.forget();
      if (group === undefined || isRetriable(group.errorCode)) {
        retry(atMs);
        return;
      }
      this.member = this.#members[group.protocolType === '' ? 'streams' : 'classic'];
      this.#chooseAtMs = undefined;
    };
    // The member's own request meets the same error, and reports it with advice.
    const onFailure = (error: KafkaError, atMs: number): void => {
      if (error.retriable) retry(atMs);
      else this.#chooseAtMs = undefined;
    };

    const request = { groups: [this.#coordinator.key], includeAuthorizedOperations: false };
    this.#sent = this.#send({ to: 'coordinator', api: describeGroupsApi, request, onResponse, onFailure });
    return Number.POSITIVE_INFINITY;
  }

  #announce(): void {
    const { config, telemetry } = this.#dependencies;
    const { protocol } = this.member;
    const ignored = CLASSIC_SETTINGS.filter((name) => config[name] !== streamsSettings[name].fallback);
    const advice = `, which ignores ${ignored.join(', ')} (change the group's settings, or set groupProtocol to classic)`;
    const message = `joined the ${protocol} group ${config.applicationId}`;
    this.#hasAnnounced = true;
    telemetry.report({
      type: 'joined',
      protocol,
      message: protocol === 'streams' && ignored.length > 0 ? message + advice : message,
    });
  }

  #send(call: GroupCall): Promise<void> {
    if ('nodeId' in call) return this.#loop.fetch(call);
    const { cluster } = this.#dependencies.context;
    return this.#loop.send(call, (api, request, timeoutMs) =>
      call.to === 'any'
        ? cluster.sendToAny(api, request, timeoutMs)
        : this.#coordinator.send(api, request, timeoutMs, call.isLongPoll),
    );
  }
}
