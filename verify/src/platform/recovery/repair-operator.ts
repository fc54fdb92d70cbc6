/** An operator in a hurry, who has `gaios repair online`, confirms whatever it offers, and restarts what it names. */

import { GaiosError } from '@gaios/sm-base';
import { repairOf } from 'gaios/node/internal';
import type { Platform } from '../platform.ts';
import type { Pod } from '../pod.ts';
import type { Program } from '../program.ts';

/** The timeout of the command. */
const COMMAND_MS = 120_000;

/** Resolves with undefined if the node refuses, or its process ends. */
const command = async <T>({ site }: Platform, program: Program, call: Promise<T>): Promise<T | undefined> => {
  let isOpen = true;
  let answer: T | undefined;
  const refused = (error: unknown): void => {
    if (error instanceof GaiosError) site.tell(`${program.name} refuses the repair: ${error.message}`);
    else site.failWith(error);
  };
  void call.then((value) => (answer = value), refused).then(() => (isOpen = false));
  const lack = (): string | undefined =>
    isOpen && !program.isEnding ? `${program.name} does not answer \`gaios repair online\`` : undefined;
  await site.until('operator', lack, site.within(COMMAND_MS));
  return answer;
};

/**
 * Types the command on one of these pods, reads the plan, and confirms it. Resolves with the pods that it says to restart,
 * or with undefined if there was no plan.
 */
export const repairOnline = async (
  platform: Platform,
  pods: readonly Pod[],
  read: () => Promise<void> = () => platform.site.pass(0, 3_000),
): Promise<Pod[] | undefined> => {
  const { site } = platform;
  const { program } = site.shuffled(pods).find((pod) => pod.program?.node !== undefined) ?? {};
  if (program?.node === undefined) return undefined;
  const repair = repairOf(program.node);
  const plan = await command(platform, program, repair.plan());
  if (plan !== undefined) site.tell(`${program.name} shows the plan ${JSON.stringify(plan)}`);
  if (plan !== undefined) platform.withoutCopy = plan.withoutCopy;
  if (plan === undefined || plan.hash === '') return undefined;
  await read();
  // With `--restart`, the product would end the simulator's own process. The caller ends the pods' processes instead.
  const done = program.isEnding
    ? undefined
    : await command(platform, program, repair.apply(plan.hash, false, 'production'));
  if (done === undefined) return undefined;
  site.touch(`the operator has confirmed the repair on ${program.name}`);
  const nodeIds = done.groups.flatMap(({ members }) => members);
  return site.shuffled(platform.pods).filter(({ volume }) => nodeIds.includes(volume.disk.nodeId));
};

export const restart = ({ site }: Platform, pod: Pod): void => {
  site.disturb()();
  pod.crash();
};
