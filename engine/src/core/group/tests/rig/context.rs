//! The [`Context`] of a device, for the tests of a single part.

use super::Post;
use crate::core::group::context::Context;
use crate::core::group::step::Change;

/// Returns the context of the first of `count` devices, which form a group if there are several.
pub(in crate::core) fn context(count: usize) -> Context {
    let mut post = Post::group(count);
    post.rigs.swap_remove(0).device.into_context()
}

/// Returns the names of the writes since the last call.
pub(in crate::core) fn take_writes(cx: &mut Context) -> Vec<String> {
    let name = |change: Change| format!("{change:?}");
    cx.step.changes.drain(..).map(name).collect()
}
