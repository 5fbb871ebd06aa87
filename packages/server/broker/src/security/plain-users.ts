/**
 * The users and passwords that the login module of PLAIN lists as `user_NAME="PASSWORD"`.
 *
 * Source: org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler.
 */
import { crypto } from '@skarab/base';
import type { LoginModule, PasswordCheck } from '@skarab/security';

/**
 * Returns a function that checks a user's password. The check takes the same time for an unknown user as for a wrong
 * password.
 */
export function plainUsers(module: LoginModule | undefined): PasswordCheck {
  const digest = (text: string): Uint8Array => crypto().createHash('sha256').update(text).digest();
  return (user, password) => {
    const expected = module?.options.get(`user_${user}`);
    const isEqual = crypto().timingSafeEqual(digest(password), digest(expected ?? ''));
    return isEqual && expected !== undefined;
  };
}
