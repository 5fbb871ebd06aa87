const UNITS = 'KMGTPE';

/** Converts a Kubernetes quantity such as `100Gi` to bytes. Returns NaN if it is invalid. */
export function parseQuantity(quantity: string | undefined): number {
  const [, number, unit, binary] = /^(\d+(?:\.\d+)?(?:e\d+)?)(?:([kKMGTPE])(i)?)?$/.exec(quantity ?? '') ?? [];
  return Number(number) * (binary ? 1024 : 1000) ** (unit === undefined ? 0 : UNITS.indexOf(unit.toUpperCase()) + 1);
}
