/** The target of each wrapper of `world.wrap`, which stands for it in a key. */
export const wrapperTargets: WeakMap<object, object> = new WeakMap();
