export { consumerCases } from './consumer-cases.ts';
export { handoverCases } from './handover-cases.ts';
export { producerCases } from './producer-cases.ts';
export { FAST_GROUPS, Scene, take } from './scene.ts';
export { shareCases } from './share-cases.ts';
export { transactionCases } from './transaction-cases.ts';
