/** Generates patterns in Java's syntax, valid ones and others, and texts that they may match. */
import type { Random } from '@skarab/base';

const words = (text: string): string[] => text.trim().split(/\s+/);

const CHARACTERS = words(
  String.raw`a a a b b A B 1 - _ \. \- \@ ] } & é É \n \r \t \x61 \u0062 \0141 \x{41} \cJ \Qa.\E \Q1\E`,
);
const SETS = words(
  String.raw`\d \D \w \W \s \S \h \v \p{Alpha} \P{Lower} \p{Upper} \p{Punct} \pL \p{Lu} \p{IsLatin} \p{javaLowerCase}`,
);
const ANCHORS = words(String.raw`^ $ \A \z \Z \b \B`);
const FLAGS = words('i i -i s m d iu is-m');
const GROUPS = words('( ( ( (?: (?: (?> (?= (?! (?<= (?<! (?<n> (?i: (?-i:');
const QUANTIFIERS = words('* * + + ? ? {2} {0,2} {1,} {0}');
const NOISE = words(String.raw`( ) [ ] { } * + ? | ^ - && \ \E \Q \1 \2 \k<n> \R \y {1 {2,1} (? (?<`);
const ALPHABET = [...'aaabbAB1-_. &]éÉ\n\r'];

export class RandomPatterns {
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Every fourth pattern has a stray token, which usually makes it invalid. */
  pattern(): string {
    const tokens = this.#alternatives(2);
    if (this.#oneIn(4)) tokens.splice(this.#random.int(tokens.length + 1), 0, this.#pick(NOISE));
    return tokens.join('');
  }

  text(): string {
    return this.#repeat(6, () => [this.#pick(ALPHABET)]).join('');
  }

  #alternatives(depth: number): string[] {
    const sequence = (): string[] => this.#repeat(4, () => this.#term(depth));
    return this.#oneIn(4) ? [...sequence(), '|', ...sequence()] : sequence();
  }

  #term(depth: number): string[] {
    if (this.#oneIn(10)) return [this.#oneIn(2) ? `(?${this.#pick(FLAGS)})` : this.#pick(ANCHORS)];
    const quantifier = this.#oneIn(2) ? [this.#pick(QUANTIFIERS), this.#pick(['', '', '', '?', '+'])] : [];
    return [...this.#atom(depth), ...quantifier];
  }

  #atom(depth: number): string[] {
    if (depth > 0 && this.#oneIn(3)) return [this.#pick(GROUPS), ...this.#alternatives(depth - 1), ')'];
    if (this.#oneIn(5)) return this.#class(1);
    return [this.#oneIn(5) ? '.' : this.#pick(this.#oneIn(3) ? SETS : CHARACTERS)];
  }

  #class(depth: number): string[] {
    const member = (): string[] => {
      if (depth > 0 && this.#oneIn(6)) return this.#class(depth - 1);
      return [this.#pick(this.#oneIn(3) ? [...SETS, 'a-c', 'A-z', '0-a', 'à-ÿ', '^'] : CHARACTERS)];
    };
    const members = (): string[] => [...member(), ...this.#repeat(3, member)];
    return ['[', this.#oneIn(3) ? '^' : '', ...members(), ...(this.#oneIn(5) ? ['&&', ...members()] : []), ']'];
  }

  #repeat(limit: number, draw: () => string[]): string[] {
    return Array.from({ length: this.#random.int(limit) }, draw).flat();
  }

  #oneIn(count: number): boolean {
    return this.#random.int(count) === 0;
  }

  #pick(items: readonly string[]): string {
    return items[this.#random.int(items.length)]!;
  }
}
