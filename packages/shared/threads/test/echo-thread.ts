/** Sends each message back with its bytes. */
import { mailboxOfThread } from '@skarab/threads';

const mailbox = mailboxOfThread<string, string>((message, bytes) => {
  if (message === 'throw') throw new Error('a fault in the thread');
  if (message.startsWith('throw ')) throw new Error(message.slice('throw '.length));
  if (message === 'stray') void Promise.reject(new Error('a stray fault'));
  if (message === 'later') mailbox.postLater(message);
  else mailbox.post(message, [bytes]);
});
