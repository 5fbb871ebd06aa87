/**
 * Users with passwords and roles from a property file, as for Jetty's HashLoginService: `alice: password,role1,role2`.
 */
import { type Clock, crypto, type Logger } from '@skarab/base';
import { parseProperties } from '@skarab/config';
import { ReloadedFile } from '@skarab/security';
import { PasswordEntry } from './password-entry.ts';

interface User {
  readonly password: PasswordEntry;
  /** The password exactly as the file has it. Comparing this string detects that the password has changed. */
  readonly passwordText: string;
  readonly roles: readonly string[];
}

const ANY_ROLE = '*';

export class UserFile {
  readonly #allowedRoles: readonly string[];
  readonly #users: ReloadedFile<ReadonlyMap<string, User>>;
  /**
   * A decoy entry that is checked in place of an unknown user's password, so that the response time does not reveal
   * which users exist.
   */
  readonly #decoy = new PasswordEntry('', crypto().randomUUID());

  /**
   * Only users with one of `allowedRoles` may authenticate; `*` allows all users. If `hasRoles` is false, commas are
   * part of the passwords.
   *
   * @throws ConfigError
   */
  constructor(path: string, allowedRoles: readonly string[], clock: Clock, logger: Logger, hasRoles = true) {
    const parse = (text: string) => parseUsers(text, hasRoles);
    this.#allowedRoles = allowedRoles;
    this.#users = new ReloadedFile({ option: 'authentication.users.file', path, parse, clock, logger });
  }

  /** Whether the password is known to be correct, without a slow check. */
  knows(name: string, password: string): boolean {
    const user = this.#users.current.get(name);
    return user !== undefined && this.#isAllowed(user) && user.password.knows(password);
  }

  async matches(name: string, password: string): Promise<boolean> {
    const user = this.#users.current.get(name);
    const isCorrect = await (user?.password ?? this.#decoy).matches(password);
    return isCorrect && user !== undefined && this.#isAllowed(user);
  }

  /**
   * Returns a check for whether a user's access has been revoked since `revocationOf` was called. Access is revoked if
   * the user is removed, gets a different password, or loses the required role.
   */
  revocationOf(name: string): () => boolean {
    const passwordText = this.#users.current.get(name)?.passwordText;
    return () => {
      const user = this.#users.current.get(name);
      return user === undefined || user.passwordText !== passwordText || !this.#isAllowed(user);
    };
  }

  #isAllowed({ roles }: User): boolean {
    return this.#allowedRoles.some((role) => role === ANY_ROLE || roles.includes(role));
  }
}

function parseUsers(text: string, hasRoles: boolean): ReadonlyMap<string, User> {
  return new Map(
    [...parseProperties(text)].map(([name, value]) => {
      const [password = '', ...roles] = hasRoles ? value.split(',').map((part) => part.trim()) : [value];
      return [name, { password: new PasswordEntry(name, password), passwordText: password, roles }];
    }),
  );
}
