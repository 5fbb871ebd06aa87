/** The names under which commit 4f2a0b45 stored the first versions of the operator's formats. They are only read. */
export const EARLIER_NAMES = {
  stateSuffix: '-ledger',
  stateKey: 'ledger.json',
  stateAnnotation: 'skarab.io/ledger',
  initialVoters: 'founders',
  caStateKey: 'authority.json',
  podTemplateKey: 'blueprint.json',
} as const;
