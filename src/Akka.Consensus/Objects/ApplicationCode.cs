namespace Akka.Consensus.Objects;

/// <summary>
/// A check calls the application's code with values that it may not expect, such as a default struct. That must not fail an operation.
/// </summary>
internal static class ApplicationCode
{
    /// <returns>The default if the call throws.</returns>
    public static T? TryGet<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception)
        {
            return default;
        }
    }
}
