using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Hosting;

/// <summary>Lets a PostgreSQL database take part in transactions.</summary>
public static class PostgresParticipantExtensions
{
    /// <summary>
    /// Runs a <see cref="PostgresParticipant"/> as a cluster singleton. Call it on every member, and enlist the actor that the
    /// <see cref="ActorRegistry"/> has for <typeparamref name="THandler"/>, or pass the name to
    /// <see cref="IAtomicTransaction.EnlistSingleton"/>. The members must share a durable journal of Akka.Persistence, and the server must
    /// allow prepared transactions. The singleton takes its settings, such as its lease, from <c>akka.cluster.singleton</c>.
    /// </summary>
    /// <remarks>
    /// The server must have <c>max_prepared_transactions</c> above 0, or the participant logs an error and votes no.
    /// <see cref="PostgresParticipant"/> has the rules for connections and failovers.
    /// </remarks>
    /// <typeparam name="THandler">Runs the operations. It need not be registered as a service.</typeparam>
    /// <param name="builder">The ActorSystem's builder.</param>
    /// <param name="name">The singleton's name. Do not change it, or the role, while transactions are in progress.</param>
    /// <param name="database">An <c>NpgsqlDataSource</c>; null for the <see cref="DbDataSource"/> of the services.</param>
    /// <param name="role">The cluster role of the members that may run it. Other members need neither database nor handler.</param>
    /// <param name="persistenceId">Identifies its votes in the journal, and its transactions on the server; null for the name.</param>
    public static AkkaConfigurationBuilder WithPostgresParticipant<THandler>(this AkkaConfigurationBuilder builder, string name,
        DbDataSource? database = null, string? role = null, string? persistenceId = null)
        where THandler : class, IPostgresHandler
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentException.ThrowIfNullOrEmpty(persistenceId ??= name);
        if (!ActorPath.IsValidPathElement(name))
            throw new ArgumentException($"'{name}' is not a valid name for an actor. Use letters, digits and hyphens.", nameof(name));
        return builder.WithActors((system, registry, resolver) =>
        {
            if (!system.Settings.HasCluster)
            {
                throw new ConsensusConfigurationException($"The participant '{name}' is a cluster singleton, but this ActorSystem is not "
                    + "a member of a cluster. Call WithClustering or WithConsensusForDevelopment.");
            }

            // The actors have the paths that WithSingleton gives them, so that this call can replace it in a rolling upgrade.
            var settings = ClusterSingletonManagerSettings.Create(system).WithSingletonName(name);
            settings = role is null ? settings : settings.WithRole(role);
            if (string.IsNullOrEmpty(settings.Role) || Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role))
            {
                var source = database ?? resolver.GetService<DbDataSource>() ?? throw new ConsensusConfigurationException(
                    $"The participant '{name}' has no database. Pass one to WithPostgresParticipant, or register a DbDataSource as a "
                    + "service, for example with AddNpgsqlDataSource.");
                var scopes = resolver.GetService<IServiceScopeFactory>();
                var participant = PostgresParticipant.PropsFor(persistenceId, source,
                    (transaction, operation, abort) => ExecuteAsync<THandler>(scopes, transaction, operation, abort));
                system.ActorOf(ClusterSingletonManager.Props(participant, PoisonPill.Instance, settings), name);
            }

            var proxy = ClusterSingletonProxySettings.Create(system).WithSingletonName(name).WithRole(settings.Role);
            registry.Register<THandler>(system.ActorOf(ClusterSingletonProxy.Props($"/user/{name}", proxy), $"{name}-proxy"));
        });
    }

    private static async Task<(ParticipantRefusal?, object?)> ExecuteAsync<THandler>(IServiceScopeFactory scopes,
        DbTransaction transaction, object operation, CancellationToken abort)
        where THandler : class, IPostgresHandler
    {
        var scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            var registered = scope.ServiceProvider.GetService<THandler>();
            var handler = registered ?? ActivatorUtilities.CreateInstance<THandler>(scope.ServiceProvider);
            try
            {
                var vote = await handler.ExecuteAsync(transaction, operation, abort).ConfigureAwait(false)
                    ?? throw new InvalidOperationException($"{typeof(THandler).Name} has returned null. Return PostgresVote.Yes or No.");
                return (vote.Refusal, vote.Result);
            }
            finally
            {
                // The scope disposes only of what it has created.
                if (registered is null && handler is IAsyncDisposable asynchronous)
                    await asynchronous.DisposeAsync().ConfigureAwait(false);
                else if (registered is null)
                    (handler as IDisposable)?.Dispose();
            }
        }
    }
}
