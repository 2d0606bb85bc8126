/** Calls `act` for each member, with at most `atOnce` calls pending. `act` must not reject. */
export async function forEachLimited<Member>(
  members: readonly Member[],
  atOnce: number,
  act: (member: Member) => Promise<unknown>,
): Promise<void> {
  const left = members.values();
  const worker = async () => {
    for (const member of left) await act(member);
  };
  await Promise.all(Array.from({ length: Math.min(atOnce, members.length) }, worker));
}
