/** The cluster has broken a guarantee, for example by losing an acknowledged record. */
export class Violation extends Error {
  constructor(what: string) {
    super(what);
    this.name = 'Violation';
  }
}
