/** Skarab's extensions of the protocol for the repair of replicas. Brokers and `skarab repair` use them. */
export { chooseLeader, describeDamage, mostComplete } from './leader-choice.ts';
export {
  asksForRepairReport,
  type QuarantineReport,
  REPAIR_REPORT_REQUEST,
  type RepairReport,
  type ReplicaReport,
  readRepairReport,
  writeRepairReport,
} from './repair-report.ts';
export {
  asksToDiscard,
  DESIGNATED_ELECTION,
  type Designation,
  DISCARD_REQUEST,
  designatedElections,
  designationOf,
} from './repair-requests.ts';
