import type { ShownRecord } from '../../src/api/records.ts';
import { Badge } from '../shared/layout.tsx';

const LABELS = { aborted: 'Aborted', undecided: 'Not committed yet' };

export const TRANSACTION_TEXTS = {
  aborted: 'The transaction of this record was aborted.',
  undecided: 'This record is in or behind an open transaction, and may still be aborted.',
};

export const TransactionBadge = ({ record: { transaction } }: { readonly record: ShownRecord }) =>
  transaction ? (
    <>
      <Badge tone="warning">{LABELS[transaction]}</Badge>{' '}
    </>
  ) : null;
