using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Finds the execution context in which an item of the thread pool will run.</summary>
/// <remarks>
/// An async method that the compiler has rewritten keeps its context as its task's state. With runtime async, which the libraries of .NET
/// use and an application can turn on, the state is a list of suspended frames, and the context is in one of them.
/// </remarks>
internal sealed class WorkContexts
{
    private readonly FieldInfo _state = typeof(Task).Field("m_stateObject");
    private readonly PropertyInfo _captured = typeof(Task).Property("CapturedContext");
    private readonly FieldInfo _awaiting = Internals.CompilerServices("RuntimeAsyncTaskContinuation").Field("RuntimeAsyncTask");
    private readonly FieldInfo _caller = Internals.CompilerServices("Continuation").Field("Next");
    private readonly MethodInfo _tryGetContext = Internals.CompilerServices("Continuation").Method("TryGetExecutionContext");
    private readonly FieldInfo _waiter = Internals.Channels("AsyncOperation").Field("_continuationState");

    /// <summary>Whether an item ends a wait for a channel.</summary>
    public bool IsOfChannel(object item) => _waiter.DeclaringType!.IsInstanceOfType(item);

    /// <summary>Null if the context is unknown.</summary>
    public ExecutionContext? Of(object item)
    {
        if (IsOfChannel(item))
            return _waiter.GetValue(item) is { } waiter ? Of(waiter) : null;
        if ((_awaiting.DeclaringType!.IsInstanceOfType(item) ? _awaiting.GetValue(item) : item) is not Task task)
            return null;
        var state = _state.GetValue(task);
        return state as ExecutionContext ?? OfFrames(state) ?? _captured.GetValue(task) as ExecutionContext;
    }

    private ExecutionContext? OfFrames(object? frame)
    {
        object?[] context = [null];
        for (; _caller.DeclaringType!.IsInstanceOfType(frame); frame = _caller.GetValue(frame))
        {
            if (_tryGetContext.Invoke(frame, context) is true)
                return (ExecutionContext?)context[0];
        }

        return null;
    }
}
