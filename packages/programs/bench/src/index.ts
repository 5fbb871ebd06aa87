export { ClassicMember } from './wire/classic-member.ts';
export { connect } from './wire/connect.ts';
export { ConsumerMember } from './wire/consumer-member.ts';
export { connectWhenReady } from './wire/readiness.ts';
