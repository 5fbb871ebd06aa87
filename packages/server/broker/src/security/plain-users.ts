/**
 * The users and passwords that the login module of PLAIN lists as `user_NAME="PASSWORD"`.
 *
 * Source: org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler.
 */
import { crypto } from '@skarab/base';
import type { LoginModule, PasswordCheck } from '@skarab/security';

/** Returns the check of a user's password. It takes the same time for unknown users and wrong passwords. */
export function plainUsers(module: LoginModule | undefined): PasswordCheck {
  const digest = (text: string): Uint8Array => crypto().createHash('sha256').update(text).digest();
  return (user, password) => {
    const expected = module?.options.get(`user_${user}`);
    const isEqual = crypto().timingSafeEqual(digest(password), digest(expected ?? ''));
    return isEqual && expected !== undefined;
  };
}
