/** The work that the manual's function imports. */
export const ship = async (orderId) => `shipped ${orderId}`;
