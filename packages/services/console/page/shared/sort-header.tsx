import type { Order } from '../../src/core/sorting.ts';

export interface Sorting {
  readonly order: Order | undefined;
  onOrder(order: Order): void;
}

interface SortHeaderProps extends Sorting {
  readonly title: string;
  readonly name: string;
  /** The cell's classes. A `number` column shows its largest value first. */
  readonly kind?: string | undefined;
}

/** A column header that sorts by its column, and reverses the order when it is pressed again. */
export function SortHeader({ title, name, kind, order, onOrder }: SortHeaderProps) {
  const own = order?.name === name ? order : undefined;
  const isDescending = own ? !own.isDescending : kind?.includes('number') === true;
  return (
    <th class={kind} aria-sort={own && (own.isDescending ? 'descending' : 'ascending')}>
      <button type="button" title={`Sort by ${title}`} onClick={() => onOrder({ name, isDescending })}>
        {title}
      </button>
    </th>
  );
}
